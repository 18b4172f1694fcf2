module example.com/ticker

go 1.27.0

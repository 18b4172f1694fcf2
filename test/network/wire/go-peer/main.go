// A peer with Go's own HTTP. Its first argument is a role, and it prints what it has seen as JSON.
package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
)

// What the client roles read from standard input.
type call struct {
	URL      string
	Method   string
	Body     string
	Header   http.Header
	Protocol string // "h1" or "h2"
	Warm     bool   // An earlier request has opened the connection.
	Cert     string
	Key      string
}

type outcome struct {
	Status int         `json:"status"`
	Header http.Header `json:"header"`
	Body   string      `json:"body"`
	Error  string      `json:"error"`
}

func main() {
	if os.Args[1] == "serve" {
		serve()
		return
	}
	var wanted call
	must(json.NewDecoder(os.Stdin).Decode(&wanted))
	client := clientFor(wanted)
	if os.Args[1] == "cancel" {
		must(json.NewEncoder(os.Stdout).Encode(cancelMany(client, wanted)))
		return
	}
	if wanted.Warm {
		exchange(client, call{URL: wanted.URL})
	}
	must(json.NewEncoder(os.Stdout).Encode(exchange(client, wanted)))
}

// Prints its port, and responds over HTTP/1.1 and h2c with the request's protocol, host and headers.
func serve() {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	fmt.Println(listener.Addr().(*net.TCPAddr).Port)
	server := http.Server{Protocols: new(http.Protocols)}
	server.Protocols.SetHTTP1(true)
	server.Protocols.SetUnencryptedHTTP2(true)
	server.Handler = http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		_ = json.NewEncoder(response).Encode(map[string]any{"proto": request.Proto, "host": request.Host, "header": request.Header})
	})
	must(server.Serve(listener))
}

func clientFor(wanted call) *http.Client {
	// Each test has a CA of its own, on loopback.
	transport := &http.Transport{Protocols: new(http.Protocols), TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	transport.Protocols.SetHTTP1(wanted.Protocol != "h2")
	transport.Protocols.SetHTTP2(wanted.Protocol == "h2")
	transport.Protocols.SetUnencryptedHTTP2(wanted.Protocol == "h2")
	if wanted.Cert != "" {
		pair, err := tls.X509KeyPair([]byte(wanted.Cert), []byte(wanted.Key))
		must(err)
		transport.TLSClientConfig.Certificates = []tls.Certificate{pair}
	}
	return &http.Client{Transport: transport}
}

func send(ctx context.Context, client *http.Client, wanted call) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, wanted.Method, wanted.URL, strings.NewReader(wanted.Body))
	must(err)
	if wanted.Header != nil {
		request.Header = wanted.Header
	}
	return client.Do(request)
}

func exchange(client *http.Client, wanted call) outcome {
	response, err := send(context.Background(), client, wanted)
	if err != nil {
		return outcome{Error: err.Error()}
	}
	body, err := io.ReadAll(response.Body)
	result := outcome{Status: response.StatusCode, Header: response.Header, Body: string(body)}
	if err != nil {
		result.Error = err.Error()
	}
	return result
}

// Opens and cancels more streams than Node's own limit allows, and counts the connections that this took.
func cancelMany(client *http.Client, wanted call) map[string]int64 {
	var connections atomic.Int64
	client.Transport.(*http.Transport).DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		connections.Add(1)
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	var failures atomic.Int64
	open := func() {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		if _, err := send(ctx, client, wanted); err != nil {
			failures.Add(1)
		}
	}
	open()
	var group sync.WaitGroup
	for range 10 {
		group.Go(func() {
			for range 130 {
				open()
			}
		})
	}
	group.Wait()
	return map[string]int64{"connections": connections.Load(), "failures": failures.Load()}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

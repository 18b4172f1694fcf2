apiVersion: shop.example.com/v1
kind: Widget
metadata: {name: "{{ name }}"}
spec: {size: {{ size }}, notes: [first, second]}

apiVersion: v1
kind: ConfigMap
metadata: {name: "{{ name }}-settings"}
data: {colour: blue, greeting: hello}
---
apiVersion: v1
kind: Secret
metadata: {name: "{{ name }}-password"}
stringData: {password: secret}

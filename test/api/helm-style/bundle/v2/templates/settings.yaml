apiVersion: v1
kind: ConfigMap
metadata: {name: "{{ name }}-settings"}
data: {colour: red}

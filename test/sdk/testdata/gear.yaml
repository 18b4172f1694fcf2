apiVersion: example.org/v1
kind: Gear
metadata:
  name: sun
spec:
  teeth: 48

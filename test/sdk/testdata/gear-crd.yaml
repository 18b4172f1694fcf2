apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: gears.example.org
spec:
  group: example.org
  names: { kind: Gear, plural: gears }
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema: &schema
          description: A gear of the clockwork.
          type: object
          required: [spec]
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              type: object
              required: [teeth, metal]
              properties:
                teeth:
                  description: |
                    How many it has.
                    Schedules such as */5 do not end this comment.
                  type: integer
                metal: { type: string, enum: [brass, steel], default: brass }
                max-load: { x-kubernetes-int-or-string: true }
                drives:
                  type: array
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: { type: string }
                      labels: { type: object, additionalProperties: { type: string } }
                template: { type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true }
            status:
              type: object
              properties:
                turning: { type: boolean }
    - name: v1beta1
      served: true
      storage: false
      subresources: { status: {} }
      schema:
        openAPIV3Schema: *schema

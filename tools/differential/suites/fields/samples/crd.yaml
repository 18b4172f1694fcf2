apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: shelves.fields.example.com}
spec:
  group: fields.example.com
  scope: Namespaced
  names: {plural: shelves, singular: shelf, kind: Shelf, listKind: ShelfList, shortNames: [shf], categories: [shop]}
  conversion: {strategy: None}
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
        scale: {specReplicasPath: .spec.boards, statusReplicasPath: .status.boards, labelSelectorPath: .status.selector}
      additionalPrinterColumns: [{name: Boards, type: integer, format: int32, priority: 1, jsonPath: .spec.boards}]
      selectableFields: [{jsonPath: .spec.wood}]
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [wood]
              x-kubernetes-validations: [{rule: self.boards < 9, message: too high, reason: FieldValueForbidden, fieldPath: .boards}]
              properties:
                boards: {type: integer, minimum: 1, default: 3}
                wood: {type: string, enum: [oak, pine], maxLength: 10, pattern: '^[a-z]+$'}
                tags: {type: array, items: {type: string}, x-kubernetes-list-type: set}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
    - name: v1beta1
      served: false
      storage: false
      deprecated: true
      deprecationWarning: use v1
      schema: {openAPIV3Schema: {type: object}}
status:
  acceptedNames: {plural: shelves, kind: Shelf}
  storedVersions: [v1]

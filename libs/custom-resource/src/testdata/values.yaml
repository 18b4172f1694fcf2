schema:
  type: object
  properties:
    spec:
      type: object
      required: [count]
      properties:
        count: {type: integer, minimum: 1, maximum: 10, multipleOf: 2}
        seats: {type: integer, format: int32}
        berth: {type: integer, format: int32, maximum: 4294967295}
        ratio: {type: number, exclusiveMinimum: true, minimum: 0}
        name: {type: string, minLength: 2, maxLength: 4, pattern: '^[a-z]+$'}
        mode: {type: string, enum: [on, off]}
        flag: {type: boolean, nullable: true}
        when: {type: string, format: date-time}
        address: {type: string, format: ipv4}
        port: {x-kubernetes-int-or-string: true}
        tags: {type: array, minItems: 1, maxItems: 2, items: {type: string}}
        labels: {type: object, maxProperties: 1, additionalProperties: {type: string}}
        names: {type: array, x-kubernetes-list-type: set, items: {type: string}}
        ports:
          type: array
          x-kubernetes-list-type: map
          x-kubernetes-list-map-keys: [port]
          items: {type: object, required: [port], properties: {port: {type: integer}, name: {type: string}}}
        either:
          type: object
          properties: {a: {type: string}, b: {type: string}}
          oneOf: [{required: [a]}, {required: [b]}]
        some:
          type: object
          properties: {a: {type: string}, b: {type: string}}
          anyOf: [{required: [a]}, {required: [b]}]
        never: {type: string, not: {enum: [no]}}
cases:
  - name: takes what is right
    object: {spec: {count: 2, ratio: 0.5, name: abc, mode: "on", flag: null, port: http, tags: [a], labels: {x: y}, either: {a: x}, some: {b: x}, never: "yes"}}
  - name: wants required fields and the right types
    object: {spec: {name: 1, ratio: x, flag: "true", tags: a, labels: [a], port: true}}
    errors:
      - 'spec.name: Invalid value: "integer": spec.name in body must be of type string: "integer"'
      - 'spec.ratio: Invalid value: "string": spec.ratio in body must be of type number: "string"'
      - 'spec.flag: Invalid value: "string": spec.flag in body must be of type boolean: "string"'
      - 'spec.tags: Invalid value: "string": spec.tags in body must be of type array: "string"'
      - 'spec.labels: Invalid value: "array": spec.labels in body must be of type object: "array"'
      - 'spec.port: Invalid value: "boolean": spec.port in body must be of type integer,string: "boolean"'
      - 'spec.count: Required value'
  - name: bounds numbers
    object: {spec: {count: 13, ratio: 0}}
    errors:
      - 'spec.count: Invalid value: 13: spec.count in body should be a multiple of 2'
      - 'spec.count: Invalid value: 13: spec.count in body should be less than or equal to 10'
      - 'spec.ratio: Invalid value: 0: spec.ratio in body should be greater than 0'
  - name: bounds texts
    object: {spec: {count: 2, name: a}}
    errors: ['spec.name: Too short: must be at least 2 characters']
  - name: bounds long texts
    object: {spec: {count: 2, name: abcde}}
    errors: ['spec.name: Too long: may not be more than 4 bytes']
  - name: matches patterns, values and formats
    object: {spec: {count: 2, name: ABC, mode: maybe, when: now, address: 1.2.3}}
    errors:
      - "spec.name: Invalid value: \"ABC\": spec.name in body should match '^[a-z]+$'"
      - 'spec.mode: Unsupported value: "maybe": supported values: "on", "off"'
      - 'spec.when: Invalid value: "now": spec.when in body must be of type date-time: "now"'
      - 'spec.address: Invalid value: "1.2.3": spec.address in body must be of type ipv4: "1.2.3"'
  - name: counts items and keys
    object: {spec: {count: 2, tags: [a, b, c], labels: {a: b, c: d}}}
    errors:
      - 'spec.tags: Too many: 3: must have at most 2 items'
      - 'spec.labels: Too many: 2: must have at most 1 item'
  - name: finds what is twice in sets and maps
    object: {spec: {count: 2, names: [a, b, a, a], ports: [{port: 1, name: a}, {port: 1, name: b}]}}
    errors:
      - 'spec.names[2]: Duplicate value: "a"'
      - 'spec.ports[1]: Duplicate value: {"port":1}'
  - name: tells which of several schemas would do
    object: {spec: {count: 2, either: {a: x, b: y}, some: {}, never: "no"}}
    errors:
      - '<nil>: Invalid value: "": "spec.either" must validate one and only one schema (oneOf). Found 2 valid alternatives'
      - '<nil>: Invalid value: "": "spec.some" must validate at least one schema (anyOf)'
      - 'spec.some.a: Required value'
      - '<nil>: Invalid value: "": "spec.never" must not validate the schema (not)'
  - name: checks again only what an update changes
    old: {spec: {count: 13, name: ABC, mode: maybe}}
    object: {spec: {count: 13, name: ABC, mode: other}}
    errors: ['spec.mode: Unsupported value: "other": supported values: "on", "off"']
  - name: names the format where there is one, and wants numbers to fit into it
    object: {spec: {count: 2, when: 5, seats: 3000000000, berth: 1}}
    errors:
      - 'spec.when: Invalid value: "int64": spec.when in body must be of type date-time: "int64"'
      - '<nil>: Invalid value: "": Checked value must be of type integer with format int32 in spec.seats'
      - '<nil>: Invalid value: "": Maximum boundary value must be of type integer with format int32 in spec.berth'
  - name: checks the fields of an object that has too many
    object: {spec: {count: 2, labels: {a: 1, b: x}}}
    errors:
      - 'spec.labels: Too many: 2: must have at most 1 item'
      - 'spec.labels.a: Invalid value: "integer": spec.labels.a in body must be of type string: "integer"'
  - name: forgives what an update leaves as it was, but not the object as a whole
    old: {spec: {count: 3, name: A}}
    object: {spec: {count: 3, name: B}}
    errors: ["spec.name: Too short: must be at least 2 characters"]
  - name: wants a required field also where it has never been
    old: {}
    object: {spec: {tags: [a]}}
    errors: ['spec.count: Required value']

version: v2
inputs:
  - directory: proto
    paths:
      - proto/plugins
plugins:
  - local: [node, node_modules/ts-proto/protoc-gen-ts_proto]
    out: libs/proto/src/generated
    opt:
      - esModuleInterop=true
      - importSuffix=.ts
      - forceLong=bigint
      - outputServices=generic-definitions
      - outputJsonMethods=false
      - outputPartialMethods=true
      - useExactTypes=false
      - useDate=false
      - stringEnums=true
      - enumsAsLiterals=true

version: v2
inputs:
  - directory: proto
    paths:
      - proto/orrery
plugins:
  - local: [node, node_modules/ts-proto/protoc-gen-ts_proto]
    out: libs/proto/src/generated
    opt:
      - esModuleInterop=true
      - importSuffix=.ts
      - forceLong=number
      - useJsTypeOverride=true
      - outputServices=none
      - outputJsonMethods=false
      - outputPartialMethods=true
      - oneof=unions-value
      - unrecognizedEnum=false
      - useExactTypes=false

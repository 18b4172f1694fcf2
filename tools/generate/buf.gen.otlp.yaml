version: v2
inputs:
  - directory: proto
    paths:
      - proto/otlp
plugins:
  - local: [node, node_modules/ts-proto/protoc-gen-ts_proto]
    out: libs/proto/src/generated
    opt:
      - esModuleInterop=true
      - importSuffix=.ts
      - forceLong=bigint
      - outputServices=none
      - outputJsonMethods=false
      - outputPartialMethods=true
      - oneof=unions-value
      - unrecognizedEnum=false
      - useExactTypes=false
      - exportCommonSymbols=false

version: v2
inputs:
  - directory: proto
    paths:
      - proto/runtime
plugins:
  - local: [node, node_modules/ts-proto/protoc-gen-ts_proto]
    out: libs/proto/src/generated
    opt:
      - esModuleInterop=true
      - importSuffix=.ts
      - forceLong=bigint
      - outputServices=grpc-js
      - outputJsonMethods=false
      - outputPartialMethods=true
      - unrecognizedEnum=false
      - useExactTypes=false

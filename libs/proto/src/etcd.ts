/** etcd's v3 API, gRPC's health service and Kubernetes' KMS v2 and token signer. Apart from the rest, because it brings gRPC with it. */
export * as authpb from './generated/etcd/authpb/auth.ts';
export * as etcdserverpb from './generated/etcd/etcdserverpb/rpc.ts';
export * as leasepb from './generated/etcd/leasepb/lease.ts';
export * as mvccpb from './generated/etcd/mvccpb/kv.ts';
export * as v3electionpb from './generated/etcd/v3electionpb/v3election.ts';
export * as v3lockpb from './generated/etcd/v3lockpb/v3lock.ts';
export * as signerv1 from './generated/grpc/externaljwt/v1/signer.ts';
export * as healthv1 from './generated/grpc/health/v1/health.ts';
export * as kmsv2 from './generated/grpc/kms/v2/kms.ts';

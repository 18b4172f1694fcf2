import { GrpcCode } from '@orrery/grpc';
import type { storagev1 } from '@orrery/proto';
import { GRPC_CODES } from '../etcd-face/translation/error-status.ts';
import type { ServedRequest } from '../key-value-service/key-value-service.ts';
import type { EtcdMetrics } from '../metrics/etcd-metrics.ts';

type Operation = NonNullable<storagev1.Request['operation']>['$case'];

/** What API servers request. The rest is between members, or from the command line. */
const METHODS: Partial<Record<Operation, string>> = {
  range: '/etcdserverpb.KV/Range',
  txn: '/etcdserverpb.KV/Txn',
  compact: '/etcdserverpb.KV/Compact',
  leaseGrant: '/etcdserverpb.Lease/LeaseGrant',
  leaseRevoke: '/etcdserverpb.Lease/LeaseRevoke',
};

/** Counts a request on the bus as the gRPC call that an API server would have made to etcd. */
export function countBusRequest(metrics: EtcdMetrics, served: ServedRequest): void {
  const { operation } = served.request;
  const path = operation && METHODS[operation.$case];
  if (path === undefined) return;
  const { result } = served.response;
  const code = result?.$case === 'error' ? (GRPC_CODES[result.value.code] ?? GrpcCode.unknown) : GrpcCode.ok;
  metrics.countReceived(served.requestBytes);
  metrics.countCall(path, 'unary', code);
  metrics.timeCall(path, served.seconds);
  if (code === GrpcCode.ok) metrics.countAnswer(path, served.responseBytes);
  else if (code === GrpcCode.unavailable && operation?.$case !== 'range') metrics.failedProposals.add();
}

import { type Alert, constant, example, instanceOf, of, rising, slowerThan } from './alert.ts';

const member = instanceOf('storage');
const storage = of('storage');

export const storageAlerts: readonly Alert[] = [
  {
    name: 'OrreryStorageQuorumLost',
    expr: `count by (cluster) (up${storage} == 0) >= count by (cluster) (up${storage}) / 2`,
    for: '15s',
    severity: 'critical',
    summary: 'Storage has no majority of its members in {{ $labels.cluster }}.',
    description: 'All writes fail. Check "orrery status" and "orrery logs storage".',
    examples: [
      example('up', member, constant(0)),
      example('up', instanceOf('storage', {}, 2), constant(0), constant(1)),
      example('up', instanceOf('storage', {}, 3), constant(1)),
    ],
    firesWith: {},
  },
  {
    name: 'OrreryStorageNoLeader',
    expr: `min by (cluster, instance) (etcd_server_has_leader${storage}) == 0`,
    for: '1m',
    severity: 'critical',
    summary: '{{ $labels.instance }} has no Raft leader.',
    description: 'It cannot reach a majority of the members. Check them, and NATS.',
    examples: [example('etcd_server_has_leader', member, constant(0), '1+0x19 0')],
    firesWith: { instance: 'storage-1' },
  },
  {
    name: 'OrreryStorageLeaderFlapping',
    expr: `max by (cluster) (increase(etcd_server_leader_changes_seen_total${storage}[10m])) > 4`,
    for: '1m',
    severity: 'warning',
    summary: 'Storage has had more than 4 leaders in 10 minutes in {{ $labels.cluster }}.',
    description: 'Heartbeats are late. Check CPU, WAL fsync latency and NATS.',
    examples: [example('etcd_server_leader_changes_seen_total', member, rising(1), '7+0x15 8+0x4')],
    firesWith: {},
  },
  {
    name: 'OrreryStorageFsyncSlow',
    expr: `histogram_quantile(0.99, sum by (cluster, instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket${storage}[5m]))) > 0.25`,
    for: '10m',
    severity: 'warning',
    summary: 'The p99 latency of WAL fsyncs on {{ $labels.instance }} is above 250 ms.',
    description: 'Every write waits for them. Move the data directory to a faster disk.',
    examples: slowerThan('etcd_disk_wal_fsync_duration_seconds', member, 0.25),
    firesWith: { instance: 'storage-1' },
  },
  {
    name: 'OrreryStorageNearQuota',
    expr: `max by (cluster, instance) (etcd_mvcc_db_total_size_in_bytes${storage} / etcd_server_quota_backend_bytes${storage}) > 0.8`,
    for: '5m',
    severity: 'warning',
    summary: '{{ $labels.instance }} uses more than 80 % of its quota.',
    description: 'Writes fail at the quota. apiserver_storage_objects shows the most numerous resources.',
    examples: [
      example('etcd_mvcc_db_total_size_in_bytes', member, constant(81), constant(79)),
      example('etcd_server_quota_backend_bytes', member, constant(100)),
    ],
    firesWith: { instance: 'storage-1' },
  },
];

import { type Board, of, quantile, rate } from './board.ts';

const storage = of('storage');
const api = of('apiserver');

export const storageBoard: Board = {
  name: 'storage',
  title: 'Storage',
  rows: {
    Raft: [
      {
        title: 'Members',
        type: 'stat',
        queries: {
          up: `sum(up${storage})`,
          'with a leader': `sum(etcd_server_has_leader${storage})`,
          'leader changes': `max(etcd_server_leader_changes_seen_total${storage})`,
        },
      },
      { title: 'Leader', queries: { '{{instance}}': `etcd_server_is_leader${storage}` } },
      {
        title: 'Proposals',
        unit: 'ops',
        queries: {
          '{{instance}} committed': rate(`etcd_server_proposals_committed_total${storage}`, 'instance'),
          '{{instance}} failed': rate(`etcd_server_proposals_failed_total${storage}`, 'instance'),
        },
      },
      { title: 'Pending proposals', queries: { '{{instance}}': `etcd_server_proposals_pending${storage}` } },
      {
        title: 'Peer traffic',
        unit: 'Bps',
        needs: 'several storage members',
        queries: { 'from {{instance}}': rate(`etcd_network_peer_sent_bytes_total${storage}`, 'instance') },
      },
      {
        title: 'Peer round trip, p99',
        unit: 's',
        needs: 'several storage members',
        queries: { 'to {{To}}': quantile(0.99, `etcd_network_peer_round_trip_time_seconds_bucket${storage}`, 'To') },
      },
    ],
    Data: [
      {
        title: 'WAL fsync, p99',
        unit: 's',
        queries: {
          '{{instance}}': quantile(0.99, `etcd_disk_wal_fsync_duration_seconds_bucket${storage}`, 'instance'),
        },
      },
      { title: 'Size', unit: 'bytes', queries: { '{{instance}}': `etcd_mvcc_db_total_size_in_bytes${storage}` } },
      {
        title: 'Keys and revisions',
        queries: {
          keys: `max(etcd_debugging_mvcc_keys_total${storage})`,
          'revisions since compaction': `max(etcd_debugging_mvcc_current_revision${storage} - etcd_debugging_mvcc_compact_revision${storage})`,
        },
      },
    ],
    Requests: [
      {
        title: 'By method and code',
        unit: 'ops',
        queries: {
          '{{grpc_method}} {{grpc_code}}': `${rate(`grpc_server_handled_total${storage}`, 'grpc_method, grpc_code')} > 0`,
        },
      },
      {
        title: 'Latency in storage, p99',
        unit: 's',
        queries: { '{{grpc_method}}': quantile(0.99, `grpc_server_handling_seconds_bucket${storage}`, 'grpc_method') },
      },
      {
        title: 'Latency at the API server, p99',
        unit: 's',
        queries: { '{{operation}}': quantile(0.99, `etcd_request_duration_seconds_bucket${api}`, 'operation') },
      },
    ],
  },
};

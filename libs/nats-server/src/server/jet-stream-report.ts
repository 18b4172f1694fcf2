import { isEventStream } from '@orrery/bus';

/** What one server says of its own JetStream. */
export interface JetStreamReport {
  /** False after the server has disabled it, as it does when its disk is full. Only a restart enables it again. */
  readonly isEnabled: boolean;
  /** Always true for a single server. */
  readonly hasMetaLeader: boolean;
  /** The number of servers in JetStream's metadata group. */
  readonly metaSize?: number | undefined;
  /** Only from that group's leader: the IDs of the others. */
  readonly metaFollowers?: readonly string[] | undefined;
  /** Their names, as far as it knows them. */
  readonly metaFollowerNames?: readonly string[] | undefined;
  /** What its streams may grow to. */
  readonly reservedBytes: number;
  /** Without streams of users' events, which do not follow storage's revision. */
  readonly replicas: readonly StreamReplica[];
  readonly eventReplicas?: readonly EventReplica[];
}

/** A server's own copy of a stream. */
export interface StreamReplica {
  readonly stream: string;
  readonly lastSequence: number;
  /** The stream's leader as this server knows it. */
  readonly leader: 'self' | 'other' | 'none';
  /** Names of the other servers that are to have a replica. */
  readonly peers: readonly string[];
}

/** A server's own copy of a stream of users' events. */
export interface EventReplica extends Omit<StreamReplica, 'peers'> {
  /** Of its oldest event; after the last one, or 0, where it has none. */
  readonly firstSequence?: number | undefined;
  /** When its last event was stored; `undefined` where that event may have been removed. */
  readonly lastTime: string | undefined;
  /** Sequences between its first and last without an event. nats-server leaves them where it finds damage. */
  readonly gaps?: number | undefined;
  readonly consumers: readonly { readonly name: string; readonly leader: StreamReplica['leader'] }[];
}

/** The fields that we read of `/jsz?streams=true`, nats-server 2.9 or later. */
export interface Jsz {
  readonly disabled?: boolean;
  readonly reserved_storage?: number;
  readonly meta_cluster?: {
    readonly leader?: string;
    readonly cluster_size?: number;
    readonly replicas?: readonly { readonly peer: string; readonly name: string }[];
  };
  readonly account_details?: readonly { readonly stream_detail?: readonly JszStream[] }[];
}

interface JszStream {
  readonly name: string;
  readonly state?: {
    readonly first_seq?: number;
    readonly last_seq?: number;
    readonly last_ts?: string;
    readonly messages?: number;
    readonly num_deleted?: number;
  };
  readonly consumer_detail?: readonly (JszStream | null)[];
  readonly cluster?: { readonly leader?: string; readonly replicas?: readonly { readonly name: string }[] };
}

/** `memberName`: `undefined` for a single server. */
export function jetStreamReport(jsz: Jsz, memberName: string | undefined): JetStreamReport {
  const leaderOf = ({ cluster }: JszStream): StreamReplica['leader'] => {
    if (memberName === undefined || cluster?.leader === memberName) return 'self';
    return cluster?.leader ? 'other' : 'none';
  };
  const streams = (jsz.account_details ?? []).flatMap((account) => account.stream_detail ?? []);
  const followers = jsz.meta_cluster?.leader === memberName ? jsz.meta_cluster?.replicas : undefined;
  return {
    isEnabled: jsz.disabled !== true,
    hasMetaLeader: memberName === undefined || Boolean(jsz.meta_cluster?.leader),
    metaSize: jsz.meta_cluster?.cluster_size,
    metaFollowers: followers?.map(({ peer }) => peer),
    metaFollowerNames: followers?.map(({ name }) => name),
    reservedBytes: jsz.reserved_storage ?? 0,
    replicas: streams
      .filter(({ name }) => !isEventStream(name))
      .map((stream) => ({
        stream: stream.name,
        lastSequence: stream.state?.last_seq ?? 0,
        leader: leaderOf(stream),
        peers: (stream.cluster?.replicas ?? []).map(({ name }) => name),
      })),
    eventReplicas: streams
      .filter(({ name }) => isEventStream(name))
      .map((stream) => ({
        stream: stream.name,
        lastSequence: stream.state?.last_seq ?? 0,
        firstSequence: stream.state?.first_seq,
        gaps: stream.state?.messages && stream.state.num_deleted,
        lastTime: stream.state?.messages && !stream.state.num_deleted ? stream.state.last_ts : undefined,
        leader: leaderOf(stream),
        consumers: (stream.consumer_detail ?? []).flatMap((one) =>
          one ? { name: one.name, leader: leaderOf(one) } : [],
        ),
      })),
  };
}

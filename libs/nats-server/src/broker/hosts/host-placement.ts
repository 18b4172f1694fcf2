import { type BusService, type BusUser, type Subjects, syncSubject } from '@orrery/bus';
import type { BrokerMember } from '../../server/nats-server-configuration.ts';
import type { PeerCopy } from '../health/peer-copy.ts';

/** This host's NATS server among those of other hosts. */
export interface HostPlacement {
  readonly name: string;
  readonly address: string;
  /** The same on all hosts. */
  readonly routePort: number;
  /** On loopback, while the first peer's stand-in runs. */
  readonly standInPort: number;
  /** Of the routes; `undefined` without `peers`. */
  readonly password: string | undefined;
  readonly peers: readonly { readonly name: string; readonly address: string }[];
  /** Their files of the event streams. */
  readonly copies: readonly PeerCopy[];
  /** The names of servers that were removed. */
  readonly formerPeers: readonly string[];
  /** A server is leaving, so that streams must not be spread to all. */
  readonly isShrinking: boolean;
}

/** The launcher's user for placing streams and restarting their consumers. No user's service can have such a name. */
export const streamKeeper = {
  name: 'orrery:streams',
  rights: () => ({
    publish: [
      ...['NAMES', 'INFO.*', 'CREATE.*', 'UPDATE.*', 'LEADER.STEPDOWN.*'].map((call) => `$JS.API.STREAM.${call}`),
      ...['LIST.*', 'DELETE.*.*', 'DURABLE.CREATE.*.*'].map((call) => `$JS.API.CONSUMER.${call}`),
    ],
    subscribe: [],
  }),
} satisfies BusService;

/** Each server has its own launcher, recorder and dashboard. */
const localSubjectsOf = (subjects: Subjects) => [
  subjects.history(),
  subjects.snapshot(),
  subjects.dashboard(),
  subjects.fork(),
  subjects.controlApi(),
  syncSubject('*'),
];

/** `undefined` without peers: JetStream has no cluster of one. */
export function memberOf(
  placement: HostPlacement,
  subjects: Subjects,
  systemUser: Pick<BusUser, 'name' | 'password'>,
): BrokerMember | undefined {
  const { name, address, routePort, password } = placement;
  if (password === undefined) return undefined;
  const ofHost = { address, localSubjects: localSubjectsOf(subjects), systemUser };
  return { name, routePort, password, routes: routesOf(placement), ofHost };
}

/** With its own, because a new server takes their number for the size of the cluster. */
export function routesOf(placement: HostPlacement): string[] {
  return [placement, ...placement.peers].map(({ address }) => `${address}:${placement.routePort}`);
}

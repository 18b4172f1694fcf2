import type { BusRights } from '../bus.ts';
import { catchUpSubject } from '../catch-up/catch-up.ts';
import { groupSubject, withMembers } from '../messaging/member-subjects.ts';
import { STREAM_ADVISORY } from '../nats/nats-log-conventions.ts';
import type { DeclaredMessage } from '../streams/declared-message.ts';
import type { DeclaredStream } from '../streams/declared-stream.ts';
import { Subjects, subjectToken } from '../subjects.ts';

/** A service as the broker has to know it. */
export interface BusService {
  /** Stands in its subjects, and at the beginning of its user's name. */
  readonly name: string;
  /** Runs once on each node, where it has a user of its own, instead of once or more in the cluster. */
  readonly perNode?: boolean;
  /** As whom it sends requests to the API; `{node}` stands for its node. Left out: it sends none. */
  readonly user?: string;
  /** Other users in whose name it sends requests. Left out: none. */
  readonly actsAs?: readonly string[];
  /** What it follows in the registry log. Left out: nothing. */
  readonly follows?: 'everything' | readonly FollowedResource[];
  /** The streams of events that it emits to or consumes. */
  readonly streams?: readonly DeclaredStream[] | undefined;
  /** The events that it consumes and the requests that it answers. */
  readonly messages?: readonly DeclaredMessage[] | undefined;
  /** What else it may use on the bus; `node` for one that runs on each. */
  rights?(subjects: Subjects, node?: string): BusRights;
}

export interface FollowedResource {
  /** Empty for the core group. */
  readonly group: string;
  readonly resource: string;
  /** Only the objects that are routed to its own node. */
  readonly ofNode?: boolean;
}

const NOTHING: BusRights = { publish: [], subscribe: [] };

/** Replies to requests of `user`, or of everybody. */
export function repliesTo(user = '*'): string {
  return `_INBOX.${user}.*.r.*`;
}

/** Telling `user`, or everybody, to end a streamed reply. */
export function endsStreamsOf(user = '*'): string {
  return `_INBOX.${user}.*.c.*`;
}

/** The broker's name for a service, or for its instance on a node: `storage`, `kubelet-node-1`. */
export function userNameOf(service: string, node?: string): string {
  return node === undefined ? service : `${service}-${node}`;
}

/** All that a service may do on the bus; `node` for one that runs on each. */
export function rightsOf(subjects: Subjects, service: BusService, node?: string): BusRights {
  const { user, actsAs = [], follows } = service;
  return mergedRights(
    aboutItself(subjects, service.name, node),
    user === undefined ? NOTHING : callsApi(subjects, user.replace('{node}', node ?? '')),
    ...actsAs.map((other) => callsApi(subjects, other)),
    follows === undefined ? NOTHING : followsIn(subjects, follows, node),
    service.rights?.(subjects, node) ?? NOTHING,
  );
}

/** The subjects on which a service does its work, without the cluster's name. */
export function servedSubjects(service: BusService): string[] {
  const subscribed = service.rights?.(new Subjects('')).subscribe ?? [];
  return subscribed.flatMap((one) => (one[0] === '.' && groupSubject(one) === one ? [one.slice(1)] : []));
}

export function mergedRights(...parts: readonly BusRights[]): BusRights {
  return {
    publish: [...new Set(parts.flatMap((part) => part.publish))],
    subscribe: [...new Set(parts.flatMap((part) => part.subscribe))],
  };
}

/** Writes the registry log, and so knows all of it. */
export function writesRegistry(subjects: Subjects): BusRights {
  const calls = ['INFO', 'CREATE', 'UPDATE', 'PURGE', 'DELETE', 'MSG.GET'].map((verb) => `$JS.API.STREAM.${verb}.*`);
  return mergedRights(followsIn(subjects, 'everything'), {
    publish: [...calls, subjects.registryOfAll(), repliesTo()],
    subscribe: [catchUpSubject(subjects.registryLog(), '>')],
  });
}

/** Its own inbox, and responding to the launcher and the dashboard. */
function aboutItself({ cluster }: Subjects, service: string, node?: string): BusRights {
  const instance = node === undefined ? '*' : subjectToken(node);
  return {
    // Not by `allow_responses`: the broker remembers every subject that it has allowed so, and searches them all.
    publish: [repliesTo('orrery'), repliesTo('dashboard')],
    subscribe: [
      `_INBOX.${subjectToken(userNameOf(service, node))}.>`,
      ...['status', 'control', 'chaos'].map((topic) => `${cluster}.${topic}.${subjectToken(service)}.${instance}`),
    ],
  };
}

/** Requests as this user, and telling API servers to stop a streamed reply. */
function callsApi(subjects: Subjects, user: string): BusRights {
  return { publish: [...withMembers(subjects.api(user)), endsStreamsOf('apiserver')], subscribe: [] };
}

/**
 * Consumers on the registry log with one of these filters; entries come to the user's own inbox. The streams that are the log one after the other have names
 * of their own: which of them is meant is left open, and the filter, of which a stream has to hold some part, says it well enough.
 */
function followsIn(subjects: Subjects, follows: NonNullable<BusService['follows']>, node?: string): BusRights {
  const filters =
    follows === 'everything'
      ? [subjects.registryOfAll()]
      : follows.map(({ group, resource, ofNode }) => subjects.registryOf(group, resource, ofNode ? node : undefined));
  const creates = filters.map((filter) => `$JS.API.CONSUMER.CREATE.*.*.${filter}`);
  const info = follows === 'everything' ? ['$JS.API.STREAM.INFO.*'] : [];
  const catchUps = filters.map((filter) => catchUpSubject(subjects.registryLog(), filter));
  // Only its creator knows a consumer's random name: nobody may list consumers.
  const deletes = '$JS.API.CONSUMER.DELETE.*.*';
  // A long reply of the writer comes in parts, which are acknowledged.
  const acks = [endsStreamsOf('storage'), endsStreamsOf('apiserver')];
  const publish = ['$JS.API.STREAM.NAMES', ...creates, deletes, '$JS.FC.*.>', ...info, ...catchUps, ...acks];
  return { publish, subscribe: [STREAM_ADVISORY] };
}

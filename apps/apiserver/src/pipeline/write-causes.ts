import { causeHeader, parseCause, triggersMax } from '@orrery/client';
import type { registryv1 } from '@orrery/proto';
import { BoundedMap, type Clock, type Milliseconds } from '@orrery/runtime';
import type { UserInfo } from '../authentication/user-info.ts';
import type { ApiRequest } from '../http/api-request.ts';
import { isInteractive } from '../request-info/interactive-client.ts';
import type { ResourceRequest } from '../request-info/request-info.ts';

const writeVerbs = new Set(['create', 'update', 'patch', 'delete', 'deletecollection']);
const userAgentLengthMax = 128;
const userLengthMax = 256;
const clientsMax = 4_096;
/** An older watch event is not taken for the cause of a write. */
const inferenceWindow: Milliseconds = 30_000;

interface SentEvent {
  readonly revision: number;
  readonly at: Milliseconds;
}

/** Gives each write its cause: as the client declares it, or inferred from the watch events that this server last sent to that client. */
export class WriteCauses {
  /** By user and user agent. */
  private readonly sent = new BoundedMap<string, SentEvent[]>(clientsMax);

  constructor(private readonly clock: Clock) {}

  /** `undefined` for a request that does not write. */
  of(request: ApiRequest, target: ResourceRequest, user: UserInfo): registryv1.Cause | undefined {
    const { verb, subresource } = target;
    if (!writeVerbs.has(verb)) return undefined;
    const header = request.header(causeHeader);
    const declared = header === undefined ? undefined : parseCause(header);
    const triggers = declared ? [...declared.triggers] : this.lastSent(clientOf(request, target, user));
    return {
      user: user.name.slice(0, userLengthMax),
      userAgent: userAgentOf(request),
      verb,
      subresource,
      controller: declared?.controller ?? '',
      reconcileId: declared?.reconcileId ?? '',
      triggers,
      subject: declared?.subject ?? 0,
      delayedBy: declared?.delayedBy ?? '',
      inferred: !declared && triggers.length > 0,
    };
  }

  /** For a watch: takes the revision of each event that is sent. `undefined` where nothing is inferred from them. */
  watcher(request: ApiRequest, target: ResourceRequest, user: UserInfo): ((revision: number) => void) | undefined {
    const client = target.verb === 'watch' ? clientOf(request, target, user) : undefined;
    if (client === undefined) return undefined;
    const events = this.sent.getOrInsert(client, []);
    return (revision) => {
      if (events.at(-1)?.revision === revision) return;
      if (events.push({ revision, at: this.clock.monotonic() }) > triggersMax) events.shift();
    };
  }

  private lastSent(client: string | undefined): number[] {
    const events = client === undefined ? undefined : this.sent.get(client);
    if (events === undefined) return [];
    const since = this.clock.monotonic() - inferenceWindow;
    return events.filter(({ at }) => at >= since).map(({ revision }) => revision);
  }
}

/** Leases are renewed by timers, and clients on the bus declare their causes. */
function clientOf(request: ApiRequest, { resource }: ResourceRequest, user: UserInfo): string | undefined {
  if (request.credentials.busUser !== undefined || resource === 'leases') return undefined;
  return isInteractive(request) ? undefined : `${user.name}\n${userAgentOf(request)}`;
}

function userAgentOf(request: ApiRequest): string {
  return request.header('user-agent')?.slice(0, userAgentLengthMax) ?? '';
}

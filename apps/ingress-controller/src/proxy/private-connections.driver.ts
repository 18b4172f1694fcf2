import type { EventEmitter } from 'node:events';
import type { Timers } from '@orrery/runtime';
import type { Pool } from '../references/endpoint-pools.ts';
import type { Headers } from '../routing/headers.ts';
import { BackendConnections } from './backend-connections.driver.ts';

/** The connections of one client's connection, and the endpoint that all its requests try first. */
export interface PrivateWay {
  readonly connections: BackendConnections;
  readonly turn: number;
}

/** Schemes that authenticate a connection instead of a request (RFC 4559, section 6). */
const connectionScheme = /(?:^|,)\s*(?:ntlm|negotiate|kerberos)\b/i;

/** Keeps clients that have signed in with such a scheme off the shared connections, where an endpoint would serve others as them. */
export class PrivateConnections {
  private readonly ways = new WeakMap<EventEmitter, PrivateWay>();

  constructor(private readonly timers: Timers) {}

  /** `client`: its socket or HTTP/2 session, with which the connections close. `undefined` until it has sent such credentials. */
  of(client: EventEmitter, headers: Headers, pool: Pool | undefined): PrivateWay | undefined {
    const known = this.ways.get(client);
    if (known || !(signsIn(headers.authorization) || signsIn(headers['proxy-authorization']))) return known;
    // They stay open while idle: a new one is not signed in.
    const way = { connections: new BackendConnections(this.timers, 0), turn: pool ? pool.turn++ : 0 };
    client.once('close', () => way.connections.close());
    this.ways.set(client, way);
    return way;
  }
}

function signsIn(credentials: Headers[string]): boolean {
  return credentials !== undefined && connectionScheme.test(String(credentials));
}

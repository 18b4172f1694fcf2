import { hash } from 'node:crypto';
import { BoundedMap, type Clock, type Milliseconds, systemIds, type Timers } from '@orrery/runtime';
import { problemOf, RequestError, type Session, type UserApi } from '../endpoint/index.ts';
import { type Identity, identify } from './identity.ts';

/** When there are more, the least recently used ends. */
const sessionsMax = 64;
const tokensMax = 64;
const tokenLifeMs = 24 * 3600_000;
const sessionIdleMaxMs = 24 * 3600_000;
const identityFreshMs = 5000;
/** A frozen API server must not hold up the pages that name it. */
const checkWaitMs = 2000;
const viewer: Identity = { user: 'viewer', isAdmin: true };

/** Opens the API as one user; `undefined` for a recording. */
export type Credentials = (() => UserApi) | undefined;

interface Entry {
  readonly session: Session;
  readonly end: AbortController;
  readonly credentials: Credentials;
  usedMs: Milliseconds;
  checkedMs: Milliseconds;
}

/** One-time tokens, and the sessions that they become. Both are kept by digest, and only in memory. */
export class Sessions {
  private readonly tokens = new BoundedMap<
    string,
    { readonly credentials: Credentials; readonly expiresMs: Milliseconds }
  >(tokensMax);
  private readonly entries = new Map<string, Entry>();

  /** `clock` and `timers` are the real ones. */
  constructor(
    private readonly clock: Clock,
    private readonly timers: Timers,
  ) {}

  issueToken(credentials: Credentials): string {
    const token = this.secret();
    this.tokens.set(digest(token), { credentials, expiresMs: this.clock.now() + tokenLifeMs });
    return token;
  }

  /** Returns the session's id. The token stays valid if the API server is unreachable. */
  async redeem(token: string): Promise<string> {
    const key = digest(token);
    const issued = this.tokens.get(key);
    this.tokens.delete(key);
    if (!issued || issued.expiresMs < this.clock.now())
      throw new RequestError('unauthenticated', 'This link has expired, or has been used already.');
    try {
      return await this.open(issued.credentials);
    } catch (error) {
      if (problemOf(error)?.reason === 'unavailable') this.tokens.set(key, issued);
      throw error;
    }
  }

  /** Returns the session's id. */
  async open(credentials: Credentials): Promise<string> {
    const api = credentials?.();
    try {
      const id = this.secret();
      this.add(digest(id), api ? await identify(api) : viewer, credentials, api);
      return id;
    } catch (error) {
      api?.close();
      throw error;
    }
  }

  find(id: string | undefined): Session | undefined {
    const key = digest(id ?? '');
    const entry = this.entries.get(key);
    if (!entry) return undefined;
    const nowMs = this.clock.now();
    if (nowMs - entry.usedMs > sessionIdleMaxMs) return void this.remove(key);
    entry.usedMs = nowMs;
    return entry.session;
  }

  /** As `find`, after checking the user's permissions if that is due. A session whose permissions have changed is replaced, which ends its feeds. A slow check goes on after the return. */
  async verified(id: string | undefined): Promise<Session | undefined> {
    const key = digest(id ?? '');
    const entry = this.find(id) && this.entries.get(key);
    if (entry && this.clock.now() - entry.checkedMs > identityFreshMs) {
      const over = Promise.withResolvers<void>();
      const timer = this.timers.after(checkWaitMs, over.resolve);
      await Promise.race([this.check(key, entry), over.promise]);
      timer.cancel();
    }
    return this.find(id);
  }

  end(id: string | undefined): void {
    this.remove(digest(id ?? ''));
  }

  close(): void {
    this.tokens.clear();
    for (const key of [...this.entries.keys()]) this.remove(key);
  }

  private async check(key: string, entry: Entry): Promise<void> {
    const { session, credentials } = entry;
    if (!session.api) return;
    entry.checkedMs = this.clock.now();
    try {
      const identity = await identify(session.api);
      if (identity.isAdmin === session.isAdmin || this.entries.get(key) !== entry) return;
      this.remove(key);
      this.add(key, identity, credentials, credentials?.());
    } catch (error) {
      // Administrators need the dashboard most when the API server is down: the last result stays.
      if (problemOf(error)?.reason !== 'unavailable') this.remove(key);
    }
  }

  private add(key: string, identity: Identity, credentials: Credentials, api: UserApi | undefined): void {
    const end = new AbortController();
    const nowMs = this.clock.now();
    const session = { ...identity, api, signal: end.signal };
    this.entries.set(key, { session, end, credentials, usedMs: nowMs, checkedMs: nowMs });
    const byUse = [...this.entries].sort(([, a], [, b]) => a.usedMs - b.usedMs);
    for (const [unused] of byUse.slice(0, -sessionsMax)) this.remove(unused);
  }

  private remove(key: string): void {
    const entry = this.entries.get(key);
    this.entries.delete(key);
    entry?.end.abort();
    entry?.session.api?.close();
  }

  private secret(): string {
    // Never the host's ids: a test cluster's are seeded.
    return Buffer.from(systemIds.bytes(24)).toString('base64url');
  }
}

function digest(secret: string): string {
  return hash('sha256', secret);
}

import { errorMessage, type Milliseconds } from '@orrery/runtime';
import { RemoteError } from '../bus-errors.ts';
import { Requester } from '../messaging/requester.ts';
import { Responder } from '../messaging/responder.ts';
import { isTransient, JetStreamApi, JetStreamError } from '../nats/jet-stream-api.ts';
import type { NatsBusOptions } from '../nats/nats-bus.ts';
import { NatsSetupError } from '../nats/nats-setup-error.ts';
import type { NatsWire } from '../nats/nats-wire.ts';
import { lacksRoom } from '../nats/stream-room.ts';
import { type Subjects, subjectToken } from '../subjects.ts';
import { checkAccount } from './account-check.ts';
import { AccountClaim, type AccountOwner } from './account-claim.ts';

/** Longer than two of JetStream's leader elections. */
const unavailableMax: Milliseconds = 20_000;
const responseTimeout: Milliseconds = 2_000;

/** A cluster's account on a NATS server that somebody else operates, over a connection of its own. Methods throw `NatsSetupError`. */
export class NatsAccount {
  private readonly requester: Requester;
  private readonly api: JetStreamApi;
  private readonly claims: AccountClaim;
  /** Where the launcher of a running cluster responds with its place. */
  private readonly launcherSubject: string;

  private constructor(
    private readonly wire: NatsWire,
    private readonly subjects: Subjects,
    private readonly options: NatsBusOptions,
  ) {
    this.requester = new Requester(wire, options.timers);
    this.api = new JetStreamApi(this.requester, options.timers, options.random, wire);
    this.claims = new AccountClaim(this.api, subjects, wire.isClustered ? 3 : 1);
    this.launcherSubject = `${subjects.cluster}.launcher`;
  }

  static async connect(options: NatsBusOptions, subjects: Subjects): Promise<NatsAccount> {
    const [{ dial, isRefusal }, { NatsWire }] = await Promise.all([
      import('../nats/nats-dial.ts'),
      import('../nats/nats-wire.ts'),
    ]);
    const connection = await dial(options).catch((cause: unknown) => {
      const what = Object.values(options.auth ?? {}).some(Boolean) ? 'rejects the credentials' : 'requires credentials';
      const message = isRefusal(cause) ? `NATS at ${options.servers.join(', ')} ${what}` : errorMessage(cause);
      throw new NatsSetupError(message, { cause });
    });
    const inbox = `_INBOX.${subjectToken(options.user)}.${options.ids.suffix(12)}`;
    return new NatsAccount(new NatsWire(connection, inbox, options), subjects, options);
  }

  /** Of the server; empty without a connection. */
  get version(): string {
    return this.wire.connection.info?.version ?? '';
  }

  /** Throws with all that a cluster cannot run without, and otherwise resolves with warnings. `isReplicated`: storage may have several members. */
  async check(isReplicated: boolean, nodes = 0): Promise<readonly string[]> {
    const { wire, api, subjects, options } = this;
    const token = `probe-${options.ids.suffix(12)}`;
    const { problems, warnings } = await this.retrying(() =>
      checkAccount({ wire, api, subjects, token, isReplicated, nodes }),
    );
    if (problems.length === 0) return warnings;
    const heading = `NATS at ${options.servers.join(', ')} cannot hold this cluster:`;
    throw new NatsSetupError([heading, ...problems, ...warnings].join('\n  '));
  }

  /** See `AccountClaim.take`. Resolves with warnings. */
  async claim(owner: AccountOwner, { isAlone = false } = {}): Promise<string[]> {
    const inherited = await this.retrying(() => this.claims.take(owner, isAlone));
    return inherited.length > 0 ? [`this cluster inherits the events in ${inherited.join(', ')}`] : [];
  }

  /** See `AccountClaim.release`. */
  release(owner: AccountOwner): Promise<boolean> {
    return this.retrying(() => this.claims.release(owner));
  }

  /** Throws where a cluster runs in the account now. The claim does not show a copy of a data directory, or services that were started by hand. */
  async mustBeIdle(): Promise<void> {
    const [launcher, storage] = await Promise.all([this.ask(this.launcherSubject), this.ask(this.subjects.kv())]);
    if (launcher === undefined && storage === undefined) return;
    const place = launcher ? ` (${JSON.stringify(launcher)})` : '';
    throw new NatsSetupError(
      `another cluster${place} runs in this NATS account; give each cluster an account of its own`,
    );
  }

  /** Until `close`, responds to `mustBeIdle`, and claims the account again on a server that has lost its data. */
  async occupy(owner: AccountOwner): Promise<void> {
    const { timers, logger } = this.options;
    new Responder(this.wire, timers, logger).serve(this.launcherSubject, () => Buffer.from(owner.place));
    this.wire.onReconnect(() => {
      this.claim(owner).catch((error: unknown) => logger.warn('cannot claim the NATS account', { error }));
    });
    await this.wire.flush();
  }

  /** Why JetStream cannot be used now; `undefined` if it can. */
  async problem(): Promise<string | undefined> {
    const response = await this.ask('$JS.API.INFO');
    if (!response) return `no response from JetStream at ${this.options.servers.join(', ')}`;
    return JSON.parse(response).error?.description;
  }

  async close(): Promise<void> {
    this.requester.close();
    await this.wire.close();
  }

  /** `undefined` without a response; empty where the responder has failed. */
  private ask(subject: string): Promise<string | undefined> {
    return this.requester.request(subject, new Uint8Array(), { timeoutMs: responseTimeout }).then(
      (data) => Buffer.from(data).toString(),
      (error: unknown) => (error instanceof RemoteError ? '' : undefined),
    );
  }

  private async retrying<Result>(work: () => Promise<Result>): Promise<Result> {
    const { clock, timers, servers } = this.options;
    const deadline = clock.monotonic() + unavailableMax;
    for (const backoff = this.api.backoff(); ; await timers.sleep(backoff.next())) {
      try {
        return await work();
      } catch (cause) {
        if (!isTransient(cause) && !(cause instanceof JetStreamError)) throw cause;
        if (!isTransient(cause) || lacksRoom(cause) || clock.monotonic() > deadline)
          throw new NatsSetupError(`JetStream at ${servers.join(', ')} is unavailable: ${errorMessage(cause)}`, {
            cause,
          });
      }
    }
  }
}

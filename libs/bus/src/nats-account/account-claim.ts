import { isJetStreamError, type JetStreamApi } from '../nats/jet-stream-api.ts';
import { NatsSetupError } from '../nats/nats-setup-error.ts';
import { withRoom } from '../nats/stream-room.ts';
import type { Subjects } from '../subjects.ts';
import { accountStreams } from './account-streams.ts';

/** The cluster that uses a NATS account. */
export interface AccountOwner {
  /** Unique, without spaces, and the same at each start. */
  readonly id: string;
  /** Where people find it: `host:/directory`. */
  readonly place: string;
}

/** All clusters have the same subjects, so an account holds one. The claim is an empty stream whose description names it: only one client can create that. */
export class AccountClaim {
  private readonly name: string;

  constructor(
    private readonly api: JetStreamApi,
    private readonly subjects: Subjects,
    private readonly replicas: number,
  ) {
    this.name = `${subjects.cluster}_owner`;
  }

  /**
   * Resolves with the streams of events that an earlier cluster has left. `isAlone`: no other cluster can be at the owner's place, so one
   * that the claim names there was deleted. Throws `NatsSetupError` where the account is another cluster's.
   */
  async take(owner: AccountOwner, isAlone: boolean): Promise<readonly string[]> {
    const found = await this.owner();
    if (found?.id === owner.id) return [];
    const { logs, events } = await accountStreams(this.api, this.subjects);
    if (found) {
      if (!isAlone || found.place !== owner.place || events.length > 0) throw this.takenBy(found, events);
      await this.api.deleteStream(this.name);
    }
    // Its consumers would take another cluster's entries for their own.
    for (const log of logs) await this.api.deleteStream(log);
    await this.create(owner);
    const winner = await this.owner();
    if (winner && winner.id !== owner.id) throw this.takenBy(winner, events);
    return events;
  }

  /** Deletes the owner's streams, and the claim last. False where the claim names another cluster, or another copy of this one's directory. */
  async release(owner: AccountOwner): Promise<boolean> {
    const found = await this.owner();
    if (found?.id !== owner.id || found.place !== owner.place) return false;
    const { logs, events } = await accountStreams(this.api, this.subjects);
    for (const name of [...logs, ...events, this.name]) await this.api.deleteStream(name);
    return true;
  }

  private async owner(): Promise<AccountOwner | undefined> {
    try {
      const { config } = await this.api.call<{ config: { description?: string } }>(`$JS.API.STREAM.INFO.${this.name}`);
      const [id = '', ...place] = (config.description ?? '').split(' ');
      return { id, place: place.join(' ') };
    } catch (error) {
      if (isJetStreamError(error, 'streamNotFound')) return undefined;
      throw error;
    }
  }

  private async create({ id, place }: AccountOwner): Promise<void> {
    const config = { name: this.name, description: `${id} ${place}`, subjects: [this.name], storage: 'file' };
    try {
      await withRoom({ bytesMax: 1024, replicas: this.replicas }, ({ bytesMax, replicas }) =>
        this.api.createStream({ ...config, max_bytes: bytesMax, num_replicas: replicas }),
      );
    } catch (error) {
      if (!isJetStreamError(error, 'streamNameInUse') && !isJetStreamError(error, 'subjectsOverlap')) throw error;
    }
  }

  private takenBy({ place }: AccountOwner, events: readonly string[]): NatsSetupError {
    return new NatsSetupError(
      [
        `the NATS account belongs to another cluster, created at ${JSON.stringify(place)}; give each cluster an account of its own`,
        `if that cluster is gone for good, free the account with: nats stream rm ${this.name}`,
        ...(events.length > 0 ? [`this cluster then inherits its events, unless you delete ${events.join(', ')}`] : []),
      ].join('\n'),
    );
  }
}

import type { ConsumerReport } from '@orrery/bus';
import { errorMessage, type Milliseconds, plain } from '@orrery/runtime';
import { askAdmin } from './admin-socket.driver.ts';

export interface ConsumerStatus {
  readonly consumers: readonly ConsumerReport[];
  /** Sentences on what needs attention. */
  readonly problems: readonly string[];
  /** Those of the sentences that name a stream that cannot be read. */
  readonly unreadable: readonly string[];
  /** The launcher has not reported, so no stream is known to be readable. */
  readonly isBlind?: true;
}

/** The consumers of the users' events. Asks twice if a stream is unreadable. Never rejects. */
export async function consumerStatus(adminSocket: string, timeoutMs: Milliseconds = 8_000): Promise<ConsumerStatus> {
  try {
    const survey = () => askAdmin(adminSocket, ['event-survey'], timeoutMs);
    // NATS drops a request during an election.
    const found = await survey().then((first) => (first.unreadable.length > 0 ? survey() : first));
    const { consumers } = found;
    const unreadable = found.unreadable.map(({ text }) => plain(text));
    const ofConsumers = consumers.flatMap(({ problems }) => problems.map((text) => plain(text)));
    return { consumers, problems: [...unreadable, ...ofConsumers], unreadable };
  } catch (error) {
    const problems = [`Events were not checked: ${errorMessage(error)}.`];
    return { consumers: [], problems, unreadable: [], isBlind: true };
  }
}

import { isUnanswered, NoResponderError } from '@orrery/bus';
import type { ClusterLauncher } from '@orrery/cluster';
import { respondToReport, respondWithoutRecorder } from '@orrery/history';
import { errorMessage, type Milliseconds } from '@orrery/runtime';

/** The recorder's response, or why there is none. */
export type RelayedResponse = { readonly base64: string } | { readonly problem: string };

/** A query may wait for a checkpoint of a large cluster. */
export const queryTimeoutMs: Milliseconds = 15_000;

/** The launcher's response to `/history/BASE64`: it sends the query on its bus, which may be inside its process. */
export async function relayQuery(
  {
    bus,
    subjects,
    operations,
  }: Pick<ClusterLauncher, 'bus' | 'subjects'> & Partial<Pick<ClusterLauncher, 'operations'>>,
  base64: string,
): Promise<RelayedResponse> {
  try {
    const query = Buffer.from(base64, 'base64url');
    await operations?.flush();
    const data =
      (operations && (await respondToReport(query, operations))) ??
      (await bus.request(subjects.history(), query, { timeoutMs: queryTimeoutMs }).catch(async (error: unknown) => {
        const response = isUnanswered(error) && (await respondWithoutRecorder(query, bus, subjects));
        if (!response) throw error;
        return response;
      }));
    return { base64: Buffer.from(data.buffer, data.byteOffset, data.length).toString('base64url') };
  } catch (error) {
    if (!isUnanswered(error)) throw error;
    return {
      problem: error instanceof NoResponderError ? 'is not running' : `did not respond: ${errorMessage(error)}`,
    };
  }
}

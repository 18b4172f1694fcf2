import { answerTimeout } from '../cluster/chaos-cluster.ts';

/** The status of a GET. A redirect is an answer, and is not followed. */
export async function statusOfUrl(url: string): Promise<number> {
  const response = await fetch(url, { redirect: 'manual', signal: AbortSignal.timeout(answerTimeout) });
  await response.body?.cancel();
  return response.status;
}

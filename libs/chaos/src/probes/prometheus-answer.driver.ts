import { answerTimeout } from '../cluster/chaos-cluster.ts';
import type { ProbeAnswer } from '../description/result.ts';
import { failing, ok } from './question.ts';

interface QueryResponse {
  readonly error?: string;
  readonly data?: { readonly resultType?: string; readonly result?: readonly unknown[] };
}

/** An instant query, judged as an alerting rule's expression is: it holds while it returns a sample. Throws where the server does not respond. */
export async function prometheusAnswer(server: string, query: string): Promise<ProbeAnswer> {
  const url = new URL(server);
  url.pathname = `${url.pathname.replace(/\/$/, '')}/api/v1/query`;
  url.searchParams.set('query', query);
  const response = await fetch(url, { redirect: 'manual', signal: AbortSignal.timeout(answerTimeout) });
  const { error, data }: QueryResponse = Object(await response.json().catch(() => undefined));
  if (!Array.isArray(data?.result))
    return failing(`status ${response.status}: ${error ?? 'not a response of the Prometheus API'}`);
  if (data.resultType === 'scalar') return Number(data.result[1]) ? ok() : failing(`the result is ${data.result[1]}`);
  return data.result.length > 0 ? ok() : failing('the result is empty');
}

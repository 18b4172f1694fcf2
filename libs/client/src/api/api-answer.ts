import { type ApiError, copyJson, fromStatus, type Status, unknownResource } from '@orrery/api/objects';
import type { ApiTransportResponse } from './api-transport.ts';

export type JsonParser = (text: string) => unknown;

const decoder = new TextDecoder();

export function isSuccess(status: number): boolean {
  return status >= 200 && status < 300;
}

/** The object that an answer holds. Throws the `ApiError` that it is otherwise. */
export function readAnswer<R>(answer: ApiTransportResponse, parseJson: JsonParser): R {
  if (!isSuccess(answer.status)) throw failureOf(answer);
  // The caller may change its result.
  if (answer.object !== undefined) return copyJson(answer.object) as R;
  return parseJson(decoder.decode(answer.body)) as R;
}

export function failureOf({ status: code, body, retryAfterSeconds }: ApiTransportResponse): ApiError {
  const status = readStatus(code, decoder.decode(body));
  // API Priority and Fairness sends the header with a plain text.
  return fromStatus(
    retryAfterSeconds === undefined ? status : { ...status, details: { ...status.details, retryAfterSeconds } },
  );
}

/** Answers of proxies and crashed servers are no `Status`; they still become one. */
function readStatus(code: number, text: string): Status {
  if (code === 404 && text === '404 page not found\n') return unknownResource().status;
  try {
    const parsed = JSON.parse(text) as Partial<Status>;
    if (code === 404 && parsed.message === '404 page not found') return unknownResource().status;
    if (parsed.kind === 'Status') return { ...parsed, code: parsed.code ?? code } as Status;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  const message = text === '' ? `the server answered with status ${code}` : text.slice(0, 2048);
  return { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', code, message };
}

import { ApiError } from '@orrery/api/objects';
import { errorMessage } from '@orrery/runtime';

/** Texts of clients of Kubernetes for answers that are no `Status` of an object. */
const texts: Readonly<Record<number, string>> = {
  404: 'the server could not find the requested resource',
  503: 'the server is currently unable to handle the request',
};

/** Nothing is served at the path, which is not the same as that there is no such object. */
export function isNotServed(error: unknown): boolean {
  return error instanceof ApiError && error.status.code === 404 && speaksOfNothing(error);
}

/** What users are told of a failed request for `subject`, as upstream's clients say it. */
export function failureText(error: unknown, subject: string): string {
  if (!(error instanceof ApiError)) return errorMessage(error);
  const text = texts[error.status.code ?? 0];
  return text !== undefined && speaksOfNothing(error) ? `${text} (get ${subject})` : error.message;
}

function speaksOfNothing({ status: { reason, details } }: ApiError): boolean {
  return reason === undefined || (details !== undefined && details.kind === undefined && details.name === undefined);
}

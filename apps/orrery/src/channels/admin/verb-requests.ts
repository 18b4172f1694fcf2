import type { verbs } from '../../launcher/verbs/verb-table.ts';
import type { AdminStream } from './admin-stream.driver.ts';

type Verbs = typeof verbs;
type ArgumentsOf<Handler> = Handler extends (cluster: never, ...args: infer Args) => unknown ? Args : never;

/** A verb of the launcher's table, and its arguments. */
export type VerbRequest = { [Verb in keyof Verbs]: readonly [Verb, ...ArgumentsOf<Verbs[Verb]>] }[keyof Verbs];
export type ResponseTo<Request extends VerbRequest> = Awaited<ReturnType<Verbs[Request[0]]>>;
export type LineOf<Request extends VerbRequest> = StreamedLine<ResponseTo<Request>>;
type StreamedLine<Response> = Response extends AdminStream<infer Line> ? Line : never;

/** A launcher is there but could not do what was asked. */
export class AdminError extends Error {
  override readonly name: string = 'AdminError';
}

/** The launcher is of a release that lacks the verb. It has done nothing. */
export class UnknownVerbError extends AdminError {
  override readonly name = 'UnknownVerbError';
}

/** `/VERB[/FIRST[/SECOND]]`. An argument that is no string is JSON. */
export function pathOf(request: VerbRequest): string {
  const textOf = (word: unknown) => (typeof word === 'string' ? word : (JSON.stringify(word) ?? ''));
  return request.map((word) => `/${encodeURIComponent(textOf(word))}`).join('');
}

/** The message of status 404. Releases before 0.5.0 send it with status 500. */
export const unknownVerbMessage = (path: string): string => `there is no ${path} here`;

export const tooOldMessage =
  'the cluster runs a release before 0.5.0, which this command cannot manage or upgrade while it runs; stop it with orrery down, and start it with orrery up';

/** For a response with another status than 200. */
export function failureOf(request: VerbRequest, status: number | undefined, message: string | undefined): AdminError {
  if (status === 404)
    return new UnknownVerbError(
      `the cluster runs an earlier release, without "${request[0]}"; run orrery upgrade first`,
    );
  if (message === unknownVerbMessage(pathOf(request))) return new AdminError(tooOldMessage);
  return new AdminError(message ?? `the launcher responded with ${status}`);
}

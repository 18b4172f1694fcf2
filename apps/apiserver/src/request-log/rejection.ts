import { ApiError, isRecord } from '@orrery/api/objects';
import type { RejectedRequest } from '@orrery/history';
import { tryParseJson } from '@orrery/runtime';
import { anonymous, type UserInfo } from '../authentication/user-info.ts';
import type { ApiRequest } from '../http/api-request.ts';
import type { ResourceRequest } from '../request-info/request-info.ts';

export interface FailedRequest {
  readonly request: ApiRequest;
  readonly target: ResourceRequest;
  readonly user: UserInfo;
  readonly stage: RejectedRequest['stage'];
  /** The decoded body, if the request got that far. */
  readonly content: unknown;
  readonly error: unknown;
}

export type Rejection = Omit<RejectedRequest, 'count' | 'first' | 'last'>;

const messageLengthMax = 600;
const nameLengthMax = 253;
/** Of a body that is parsed only for its name. */
const parsedBytesMax = 16 * 1024;
const rejectingCodes = new Set([400, 403, 422]);
const writeVerbs = new Set(['create', 'update', 'patch', 'delete']);
const webhookVerdict = /admission webhook "[^"]+" denied the request|failed calling webhook "([^"]+)"/;
/** The server's own messages that cannot quote a value. */
const valueFree =
  /^(secrets "[^"]*" is forbidden: (exceeded quota|unable to create new content).*|namespaces "[^"]*" not found)$/;

/** `undefined` for failures that clients expect, such as conflicts, and for dry runs. */
export function rejectionOf(failed: FailedRequest): Rejection | undefined {
  const { request, target, user, stage, error } = failed;
  if (!(error instanceof ApiError) || user.name === anonymous.name || request.query.has('dryRun')) return undefined;
  if (stage === 'authorization' ? error.status.code !== 403 : !isRejectedWrite(target, error)) return undefined;
  const { message = '' } = error.status;
  const mayQuoteSecret = stage === 'admission' && target.group === '' && target.resource === 'secrets';
  return {
    user: shortened(user.name),
    userAgent: shortened(request.header('user-agent') ?? ''),
    podUid: user.extra?.['authentication.kubernetes.io/pod-uid']?.map((uid) => shortened(uid))[0],
    verb: shortened(target.verb),
    group: shortened(target.group),
    resource: shortened(target.resource),
    subresource: shortened(target.subresource),
    namespace: target.resource === 'namespaces' ? '' : shortened(target.namespace),
    name: shortened(target.name || createdName(failed)),
    stage,
    failedWebhook: webhookVerdict.exec(shortened(message, messageLengthMax))?.[1],
    message: shortened(mayQuoteSecret ? withoutValues(error) : message, messageLengthMax),
  };
}

/** Reviews carry tokens, and Events are best effort. */
function isRejectedWrite({ verb, resource }: ResourceRequest, { status }: ApiError): boolean {
  if (!writeVerbs.has(verb) || resource.endsWith('reviews') || resource === 'events') return false;
  const lacksNamespace = status.code === 404 && status.details?.kind === 'namespaces' && resource !== 'namespaces';
  return lacksNamespace || rejectingCodes.has(status.code ?? 0) || webhookVerdict.test(status.message ?? '');
}

function withoutValues({ status: { message = '', reason, code } }: ApiError): string {
  if (valueFree.test(message)) return message;
  return `${webhookVerdict.exec(message)?.[0] ?? `status ${code ?? reason}`} (the message is not kept, since it may quote the Secret)`;
}

function createdName({ request, target, content }: FailedRequest): string {
  if (target.verb !== 'create') return '';
  const object = content ?? parsed(request.body);
  const { name, generateName } =
    isRecord(object) && isRecord(object.metadata) ? object.metadata : ({} as Record<string, unknown>);
  // The server has added its own name by now, a new one with each attempt. A StatefulSet's pod has a prefix too, but ends in its ordinal.
  const isGenerated = typeof generateName === 'string' && generateName !== '' && !/-\d{1,4}$/.test(String(name));
  return typeof name === 'string' && !isGenerated ? name : '';
}

function parsed(body: Uint8Array): unknown {
  return body.length > parsedBytesMax ? undefined : tryParseJson(Buffer.from(body).toString());
}

/** A copy, since a slice would keep the whole text in memory. */
function shortened(text: string, lengthMax = nameLengthMax): string {
  return text.length <= lengthMax ? text : `${Buffer.from(text.slice(0, lengthMax)).toString()}…`;
}

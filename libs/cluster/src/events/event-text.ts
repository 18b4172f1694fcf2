import { isDeepStrictEqual } from 'node:util';
import { isEncrypted } from '@orrery/api/objects';
import { registryv1 } from '@orrery/proto';
import { formatMicroTime, plain, plainFields } from '@orrery/runtime';

export interface DecodedEvent {
  /** RFC 3339. */
  readonly time: string;
  readonly subject: string;
  readonly user?: string;
  readonly isReply: boolean;
  /** Absent where the bytes are no message that `proto/` defines. */
  readonly type?: string;
  /** Fields of bytes hold the JSON or the text that they are, else `{ base64 }`. */
  readonly message: Readonly<Record<string, unknown>>;
}

type Style = 'dim' | 'red' | 'green' | 'yellow' | 'cyan';
type Paint = (style: Style | undefined, text: string) => string;

const styles: Readonly<Record<string, Style>> = { ADDED: 'green', MODIFIED: 'yellow', DELETED: 'red' };
const changeNames: Readonly<Record<number, string>> = {
  [registryv1.Event_Type.TYPE_ADDED]: 'ADDED',
  [registryv1.Event_Type.TYPE_MODIFIED]: 'MODIFIED',
  [registryv1.Event_Type.TYPE_DELETED]: 'DELETED',
};
/** Fields that carry whole objects or keys: too long for a line, and perhaps secret. */
export const payloads: ReadonlySet<string> = new Set(['body', 'value', 'data', 'settings']);
const routineFields = new Set([
  'accept',
  'contentType',
  'requestId',
  'traceParent',
  'resourceVersion',
  'managedFields',
]);
const fieldsMax = 8;

/** One line for a message. It shows names and no contents of objects. */
export function eventText({ time, subject, user, isReply, type, message }: DecodedEvent, paint: Paint): string {
  const clock = paint('dim', time.slice(11, 23));
  if (type === 'orrery.registry.v1.Event') return `${clock} ${changeText(message, paint)}`;
  const route = plain(`${user ?? ''} ${isReply ? '←' : '→'} ${subject}`.trimStart());
  const fields = leavesOf(message).map(([path, value]) => plainFields({ [path]: value }));
  return `${clock} ${paint('cyan', route)} ${firstOf(fields)}`.trimEnd();
}

/** The line of an entry of the registry log, without colours. */
export function registryEventText(data: Uint8Array): string {
  const { type, object, previous, commitTimeMs, ...event } = registryv1.Event.decode(data);
  const parsed = (json: Uint8Array): unknown =>
    json.length === 0 || isEncrypted(json) ? undefined : JSON.parse(Buffer.from(json).toString());
  const change = { ...event, type: changeNames[type], object: parsed(object), previous: parsed(previous) };
  return `${formatMicroTime(Number(commitTimeMs)).slice(11, 23)} ${changeText(change, (_, text) => text)}`;
}

/** `#212 MODIFIED deployments.apps default/web spec.replicas`. */
function changeText(message: DecodedEvent['message'], paint: Paint): string {
  const { revision, type, group, resource, namespace, name, object, previous } = message;
  const change = String(type ?? 'OTHER').replace('TYPE_', '');
  const what = `${[resource, group].filter(Boolean).join('.')} ${[namespace, name].filter(Boolean).join('/')}`;
  const changed = change === 'MODIFIED' ? firstOf(changedPaths(previous, object)) : '';
  return `#${revision} ${paint(styles[change], change.padEnd(8))} ${plain(`${what} ${changed}`)}`.trimEnd();
}

function changedPaths(before: unknown, after: unknown, path: readonly string[] = []): string[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (!isRecord(before) || !isRecord(after) || Array.isArray(after)) return [path.join('.')];
  return Object.keys({ ...before, ...after })
    .filter((name) => !routineFields.has(name))
    .flatMap((name) => changedPaths(before[name], after[name], [...path, name]));
}

function leavesOf(fields: object, prefix = ''): [path: string, value: unknown][] {
  return Object.entries(fields).flatMap(([name, value]): [string, unknown][] => {
    if (routineFields.has(name)) return [];
    if (payloads.has(name)) return [[prefix + name, '…']];
    return isRecord(value) && Object.keys(value).length > 0
      ? leavesOf(value, `${prefix}${name}.`)
      : [[prefix + name, value]];
  });
}

function firstOf(fields: readonly string[]): string {
  return [
    ...fields.slice(0, fieldsMax),
    ...(fields.length > fieldsMax ? [`(${fields.length - fieldsMax} more)`] : []),
  ].join(' ');
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

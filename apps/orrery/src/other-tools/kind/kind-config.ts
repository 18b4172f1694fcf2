import { pasteProblem } from '@orrery/api/yaml';
import { decodeText } from '@orrery/runtime';
import { parseAllDocuments } from 'yaml';
import { KindError } from './kind-call.ts';

/** Turns a YAML value, whose scalars are all text, into a field's type. */
type Decoder<T> = (value: unknown, path: string) => T;

const text: Decoder<string> = (value, path) =>
  value === null || typeof value === 'string' ? (value ?? '') : reject(path, 'a string');
const integer: Decoder<number> = (value, path) =>
  /^-?\d+$/.test(text(value, path)) ? Number(value) : reject(path, 'a number');
const boolean: Decoder<boolean> = (value, path) => {
  const [found, yes] = /^(?:(true|yes|on|y)|false|no|off|n|)$/i.exec(text(value, path)) ?? [];
  return found === undefined ? reject(path, 'true or false') : yes !== undefined;
};
/** For the fields that Orrery only reports. */
const unread = listOf((value) => value);

const decodeNode = struct({
  role: text,
  image: text,
  labels: mapOf(text),
  extraMounts: unread,
  extraPortMappings: unread,
  kubeadmConfigPatches: unread,
  kubeadmConfigPatchesJSON6902: unread,
});

/** Read only where they are honoured. */
export const decodeMounts = listOf(
  struct({ hostPath: text, containerPath: text, readOnly: boolean, selinuxRelabel: boolean, propagation: text }),
);
export const decodePortMappings = listOf(
  struct({ containerPort: integer, hostPort: integer, listenAddress: text, protocol: text }),
);

const decodeCluster = struct({
  kind: text,
  apiVersion: text,
  name: text,
  nodes: listOf(decodeNode),
  networking: struct({
    ipFamily: text,
    apiServerPort: integer,
    apiServerAddress: text,
    podSubnet: text,
    serviceSubnet: text,
    disableDefaultCNI: boolean,
    kubeProxyMode: text,
    dnsSearch: unread,
  }),
  featureGates: mapOf(boolean),
  runtimeConfig: mapOf(text),
  kubeadmConfigPatches: unread,
  kubeadmConfigPatchesJSON6902: unread,
  containerdConfigPatches: unread,
  containerdConfigPatchesJSON6902: unread,
});

/** A `Cluster` of `kind.x-k8s.io/v1alpha4`, without its empty fields. */
export type KindConfig = ReturnType<typeof decodeCluster>;

/** Throws `KindError`. */
export function parseKindConfig(bytes: Uint8Array): KindConfig {
  const document = firstDocument(bytes);
  const { apiVersion = '', kind = '' } = Object.fromEntries(entriesOf(document, 'the document'));
  if (apiVersion !== 'kind.x-k8s.io/v1alpha4') throw new KindError(`unknown apiVersion: ${apiVersion}`);
  if (kind !== 'Cluster') throw new KindError(`unknown kind ${kind} for apiVersion: ${apiVersion}`);
  return decodeCluster(document, '');
}

/** Not `readYaml`: kind decodes by the type of the field, so the labels `ready: yes` and `version: 1.10` keep their spelling. */
function firstDocument(bytes: Uint8Array): unknown {
  const source = decodeText(bytes).replace(/\r\n?/g, '\n');
  if (source.includes('\0')) reject('the file', 'UTF-8, or UTF-16 with a byte-order mark');
  const [document] = parseAllDocuments(source, { schema: 'failsafe', customTags: ['null'], merge: true });
  const [error] = document?.errors ?? [];
  const problem = pasteProblem(source, { isInvalid: error !== undefined }) ?? error?.message.trimEnd();
  if (problem) throw new KindError(`could not determine kind / apiVersion for config: ${problem}`);
  return document?.toJS();
}

function struct<T>(fields: { [Name in keyof T]: Decoder<T[Name]> }): Decoder<Partial<T>> {
  return (value, path) => {
    const decoded = entriesOf(value, path).flatMap(([name, field]) => {
      const fieldPath = path === '' ? name : `${path}.${name}`;
      if (!Object.hasOwn(fields, name)) throw new KindError(`unable to decode config: field ${fieldPath} not found`);
      const isEmpty = field === null || field === '' || (Array.isArray(field) && field.length === 0);
      return isEmpty ? [] : [[name, fields[name as keyof T](field, fieldPath)]];
    });
    return Object.fromEntries(decoded);
  };
}

function listOf<T>(decode: Decoder<T>): Decoder<T[]> {
  return (value, path) =>
    Array.isArray(value)
      ? value.flatMap((item, index) => (item === null ? [] : [decode(item, `${path}[${index}]`)]))
      : reject(path, 'a list');
}

function mapOf<T>(decode: Decoder<T>): Decoder<Record<string, T>> {
  return (value, path) =>
    Object.fromEntries(entriesOf(value, path).map(([key, item]) => [key, decode(item, `${path}.${key}`)]));
}

function entriesOf(value: unknown, path: string): [string, unknown][] {
  return typeof value === 'string' || Array.isArray(value) ? reject(path, 'a mapping') : Object.entries(value ?? {});
}

function reject(path: string, expected: string): never {
  throw new KindError(`unable to decode config: ${path} must be ${expected}`);
}

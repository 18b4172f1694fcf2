import { parse } from 'yaml';
import { type ApiResponse, patchTypes } from '../../run/api-connection.ts';
import type { Dice } from '../../run/dice.ts';
import { type JsonRecord, valueAt } from '../../run/json-path.ts';
import type { CheckedRequest, Session } from '../../run/session.ts';

export const containers = [{ name: 'app', image: 'example.com/app:1' }];
export const podSpec = { containers, automountServiceAccountToken: false };
export const otherUid = '00000000-0000-0000-0000-000000000001';
const labels = { app: 'web' };
const template = { metadata: { labels }, spec: { containers } };
const workload = { spec: { selector: { matchLabels: labels }, template } };

const builtInKinds = {
  ConfigMap: ['v1', { data: { a: 'b' } }],
  Deployment: ['apps/v1', workload],
  Job: ['batch/v1', { spec: { template: { spec: { containers, restartPolicy: 'Never' } } } }],
  Lease: ['coordination.k8s.io/v1', { spec: { holderIdentity: 'a' } }],
  Pod: ['v1', { spec: { ...podSpec, nodeName: 'node-1' } }],
  PodDisruptionBudget: ['policy/v1', { spec: { minAvailable: 1 } }],
  ReplicaSet: ['apps/v1', workload],
  ReplicationController: ['v1', { spec: { template } }],
  Role: ['rbac.authorization.k8s.io/v1', {}],
  Secret: ['v1', {}],
  Service: ['v1', { spec: { clusterIP: 'None' } }],
  StatefulSet: ['apps/v1', workload],
} as const;

export type Kind = keyof typeof builtInKinds | 'Widget' | 'ClusterWidget';

/** A collection that only one script writes. */
export class Subject {
  readonly session: Session;
  readonly kind: Kind;
  readonly apiVersion: string;
  readonly plural: string;
  readonly root: string;
  readonly path: string;
  private readonly content: JsonRecord;

  private constructor(session: Session, kind: Kind) {
    this.session = session;
    this.kind = kind;
    [this.apiVersion, this.content] =
      kind === 'Widget' || kind === 'ClusterWidget'
        ? [`${session.namespace}.example.com/v1`, { spec: { replicas: 1 } }]
        : builtInKinds[kind];
    this.plural = `${kind.toLowerCase()}s`;
    this.root = rootOf(this.apiVersion);
    this.path = `${this.root}${kind === 'ClusterWidget' ? '' : `/namespaces/${session.namespace}`}/${this.plural}`;
  }

  static async of(session: Session, kind: Kind): Promise<Subject> {
    const subject = new Subject(session, kind);
    if (!(kind in builtInKinds)) await subject.define();
    return subject;
  }

  object(name: string, metadata: JsonRecord = {}, content: JsonRecord = {}): JsonRecord {
    return {
      apiVersion: this.apiVersion,
      kind: this.kind,
      metadata: { name, ...metadata },
      ...this.content,
      ...content,
    };
  }

  async create(name: string, metadata?: JsonRecord, content?: JsonRecord): Promise<Identity> {
    return identityOf(
      await this.session.prepare({ method: 'POST', path: this.path, body: this.object(name, metadata, content) }),
    );
  }

  private async define(): Promise<void> {
    const { session, kind, plural } = this;
    const [group] = this.apiVersion.split('/');
    const counted = { type: 'object', properties: { replicas: { type: 'integer' } } };
    const version = {
      name: 'v1',
      served: true,
      storage: true,
      schema: { openAPIV3Schema: { type: 'object', properties: { spec: counted, status: counted } } },
      selectableFields: [{ jsonPath: '.spec.replicas' }],
      subresources: {
        status: {},
        scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' },
      },
    };
    const spec = {
      group,
      names: { kind, plural },
      scope: kind === 'Widget' ? 'Namespaced' : 'Cluster',
      versions: [version],
    };
    await session.prepare({
      method: 'POST',
      path: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
      body: { metadata: { name: `${plural}.${group}` }, spec },
    });
    await session.until({ path: this.path }, ({ code }) => code === 200);
  }
}

export interface Identity extends JsonRecord {
  readonly uid: string;
  readonly resourceVersion: string;
}

export function identityOf(object: unknown): Identity {
  const field = (name: string) => String(valueAt(object, 'metadata', name));
  return { uid: field('uid'), resourceVersion: field('resourceVersion') };
}

export function rootOf(apiVersion: string): string {
  return apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
}

export function mergePatch(path: string, body: unknown): CheckedRequest {
  return { method: 'PATCH', path, contentType: patchTypes.merge, body };
}

/** Up to `countMax` of the options, each with one of its values. */
export function someOf<T>(
  dice: Dice,
  options: Readonly<Record<string, readonly T[]>>,
  countMax: number,
): Record<string, T> {
  return Object.fromEntries(
    dice.sample(Object.entries(options), 1 + dice.integer(countMax)).map(([name, values]) => [name, dice.pick(values)]),
  );
}

export function withQuery(path: string, query: Record<string, string>): string {
  return `${path}?${new URLSearchParams(query)}`;
}

export function check(session: Session, label: string, request: CheckedRequest): Promise<ApiResponse> {
  return session.check(label, { ...request, mask: (text) => masked(request.mask?.(text) ?? text) });
}

/** Without revisions, tokens and ages. Of protobuf, only the kind is compared. */
function masked(text: string): string {
  if (text.startsWith('k8s\0')) return `protobuf ${/[A-Z][a-z]\w+/.exec(text)}`;
  return (/^(apiVersion|kind): /.test(text) ? JSON.stringify({ ...parse(text), encoding: 'yaml' }) : text)
    .replace(/"(continue|token)": ?"[^"]+"/g, '"$1":"<token>"')
    .replace(/(ResourceVersion in [a-z ]+(?:: |\()|current: )\d+/g, '$1<revision>')
    .replace(/("expirationTimestamp": ?)"[^"]+"/, '$1"<expiry>"')
    .replace(/"\d+s"/g, '"<age>"');
}

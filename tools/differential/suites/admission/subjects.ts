import { type ApiRequest, patchTypes } from '../../run/api-connection.ts';
import type { JsonRecord } from '../../run/json-path.ts';
import type { Session } from '../../run/session.ts';

const podSpec = {
  automountServiceAccountToken: false,
  containers: [{ name: 'web', image: 'example.org/web:1', args: ['serve'], ports: [{ containerPort: 80 }] }],
};
const app = { app: 'shop' };

/** The group and version (`OWN` is the script's group), kind, resource and fields. */
const kinds = {
  configMap: ['v1', 'ConfigMap', 'configmaps', { data: { colour: 'red' } }],
  secret: ['v1', 'Secret', 'secrets', { stringData: { colour: 'red' } }],
  pod: ['v1', 'Pod', 'pods', { spec: podSpec }],
  service: ['v1', 'Service', 'services', { spec: { clusterIP: 'None', selector: app, ports: [{ port: 80 }] } }],
  deployment: [
    'apps/v1',
    'Deployment',
    'deployments',
    { spec: { replicas: 2, selector: { matchLabels: app }, template: { metadata: { labels: app }, spec: podSpec } } },
  ],
  autoscaler: [
    'autoscaling/v1',
    'HorizontalPodAutoscaler',
    'horizontalpodautoscalers',
    {
      spec: {
        maxReplicas: 3,
        targetCPUUtilizationPercentage: 50,
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'shop' },
      },
    },
  ],
  widget: ['OWN/v1', 'Widget', 'widgets', { spec: { replicas: 2, tags: ['a', 'b'] } }],
  namespace: ['v1', 'Namespace', 'namespaces', {}],
  priorityClass: ['scheduling.k8s.io/v1', 'PriorityClass', 'priorityclasses', { value: 5 }],
} as const;

export type Subject = keyof typeof kinds;
export type Verb = 'create' | 'patch' | 'apply' | 'delete';

export const allSubjects = Object.keys(kinds) as Subject[];

const widgetVersion = {
  served: true,
  subresources: { status: {}, scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' } },
  schema: {
    openAPIV3Schema: {
      type: 'object',
      properties: {
        spec: {
          type: 'object',
          properties: {
            replicas: { type: 'integer', maximum: 10 },
            colour: { type: 'string', default: 'red' },
            tags: { type: 'array', items: { type: 'string' } },
          },
        },
        status: { type: 'object', properties: { replicas: { type: 'integer' } } },
        input: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
      },
    },
  },
};

/** The objects that a script has admitted. Each has its name in a label, whose key is the script's namespace. */
export class Subjects {
  readonly group: string;
  private readonly session: Session;

  constructor(session: Session) {
    this.session = session;
    this.group = `${session.namespace}.example.org`;
  }

  async defineWidgets(): Promise<void> {
    const { group, session } = this;
    const versions = ['v1', 'v2'].map((name) => ({ name, storage: name === 'v1', ...widgetVersion }));
    await session.prepare({
      method: 'POST',
      path: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
      body: {
        metadata: { name: `widgets.${group}` },
        spec: { group, scope: 'Namespaced', names: { plural: 'widgets', kind: 'Widget' }, versions },
      },
    });
    await session.until({ path: this.collection('widget') }, ({ code }) => code === 200);
  }

  collection(subject: Subject): string {
    const apiVersion = this.apiVersion(subject);
    const scope = subject === 'namespace' || subject === 'priorityClass' ? '' : `/namespaces/${this.session.namespace}`;
    return `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}${scope}/${kinds[subject][2]}`;
  }

  nameOf(name: string): string {
    return `${this.session.namespace}-${name}`;
  }

  path(subject: Subject, name: string): string {
    return `${this.collection(subject)}/${this.nameOf(name)}`;
  }

  object(subject: Subject, name: string, metadata: JsonRecord = {}): JsonRecord {
    const [, kind, , fields] = kinds[subject];
    return {
      apiVersion: this.apiVersion(subject),
      kind,
      metadata: { name: this.nameOf(name), labels: { [this.session.namespace]: name }, ...metadata },
      ...fields,
    };
  }

  async store(subject: Subject, name: string): Promise<void> {
    await this.session.prepare({ method: 'POST', path: this.collection(subject), body: this.object(subject, name) });
  }

  /** A patch or a deletion needs the object of `store`; an apply creates it otherwise. */
  dryRun(verb: Verb, subject: Subject, name: string, fields: JsonRecord = {}): ApiRequest {
    const path = `${this.path(subject, name)}?dryRun=All`;
    const metadata = { annotations: { note: verb } };
    if (verb === 'delete') return { method: 'DELETE', path };
    if (verb === 'patch')
      return { method: 'PATCH', path, contentType: patchTypes.merge, body: { metadata, ...fields } };
    if (verb === 'apply') {
      const body = { ...this.object(subject, name, metadata), ...fields };
      return { method: 'PATCH', path: `${path}&fieldManager=chart&force=true`, contentType: patchTypes.apply, body };
    }
    const body = { ...this.object(subject, name, { name: this.nameOf('new') }), ...fields };
    return { method: 'POST', path: `${this.collection(subject)}?dryRun=All`, body };
  }

  private apiVersion(subject: Subject): string {
    return kinds[subject][0].replace('OWN', this.group);
  }
}

import type { CustomResourceDefinition } from '../generated/kinds.ts';

export const controlGroup = 'control.orrery.dev';
export const controlVersion = 'v1';

/** A cluster-scoped kind of the control API. Its objects are not stored: the launcher responds to each request. */
export interface ControlKind {
  readonly kind: string;
  readonly verbs: readonly string[];
  readonly description: string;
  /** `undefined`: any fields. */
  readonly spec:
    | Readonly<Record<string, { readonly type: 'string' | 'boolean'; readonly description: string }>>
    | undefined;
  readonly required?: readonly string[];
  /** JSON paths by heading. */
  readonly columns?: Readonly<Record<string, string>>;
}

const text = (description: string) => ({ type: 'string', description }) as const;

const timeout = text('Fail after so much real time without progress. Default 2m.');

/** By resource. None can be watched, which also keeps the garbage collector away. */
export const controlKinds = {
  clocks: {
    kind: 'Clock',
    verbs: ['get', 'list', 'patch', 'update'],
    description: 'The clock of the cluster. There is one, named cluster.',
    spec: { paused: { type: 'boolean', description: 'No time passes, except by an Advance.' } },
    columns: { Now: '.status.now', Paused: '.spec.paused' },
  },
  advances: {
    kind: 'Advance',
    verbs: ['create'],
    description: 'Advances the clock. Responds when all timers up to the new time have fired.',
    spec: {
      duration: text('Such as 90s or 24h.'),
      waitForJobs: {
        type: 'boolean',
        description:
          'Skip no time while a Job runs real processes. One that takes longer than the timeout fails the advance.',
      },
      timeout,
    },
    required: ['duration'],
  },
  settles: {
    kind: 'Settle',
    verbs: ['create'],
    description: 'Responds when no controller has work left.',
    spec: {
      quietPeriod: text('The real time for which no client must have sent a request. Default 500ms.'),
      timeout: text('In real time. Default 1m.'),
    },
  },
  snapshots: {
    kind: 'Snapshot',
    verbs: ['create', 'delete', 'get', 'list'],
    description: 'All objects and the time of the cluster, saved when this is created.',
    spec: {
      replace: { type: 'boolean', description: 'Replace a snapshot of that name atomically.' },
      volumes: { type: 'boolean', description: 'Also save the files in the volumes of real containers.' },
      timeout,
    },
    columns: { Time: '.status.time', Objects: '.status.objects' },
  },
  restores: {
    kind: 'Restore',
    verbs: ['create'],
    description: 'Resets all objects and the clock to a Snapshot.',
    spec: {
      snapshot: text('Its name.'),
      requireReady: {
        type: 'boolean',
        description: 'For a snapshot with volumes: fail instead of warning if its pods do not become Ready again.',
      },
      timeout,
    },
    required: ['snapshot'],
  },
  faults: {
    kind: 'Fault',
    verbs: ['create', 'delete', 'get', 'list'],
    description: 'An injected fault; the spec has the fields of orrery chaos inject. Deleting it ends the fault.',
    spec: undefined,
    columns: { Phase: '.status.phase', Strikes: '.status.strikes', Fault: '.status.description' },
  },
  diagnoses: {
    kind: 'Diagnosis',
    verbs: ['create'],
    description: "Responds with the cluster's problems, grouped by root cause, as orrery why lists them.",
    spec: { namespace: text('Only the problems of objects in this namespace. Default: all.') },
  },
  serviceaddresses: {
    kind: 'ServiceAddress',
    verbs: ['create'],
    description:
      "Responds with status.address, a port on the host's loopback that leads to a Service's ready pods until the cluster stops.",
    spec: {
      service: text("The Service's name."),
      namespace: text('Default: default.'),
      port: text('The name or number of one of its TCP ports. Default: its only one.'),
    },
    required: ['service'],
  },
} as const satisfies Record<string, ControlKind>;

export type ControlResource = keyof typeof controlKinds;

/** What the kind's CRD would be: discovery, OpenAPI and tables are derived from it. */
export function controlDefinition(plural: ControlResource): CustomResourceDefinition {
  const { kind, description, spec: properties, required, columns = {} }: ControlKind = controlKinds[plural];
  const open = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
  const spec = properties ? { type: 'object', properties, ...(required && { required: [...required] }) } : open;
  const version = {
    name: controlVersion,
    served: true,
    storage: true,
    schema: { openAPIV3Schema: { type: 'object', description, properties: { spec, status: open } } },
    additionalPrinterColumns: Object.entries(columns).map(([name, jsonPath]) => ({ name, jsonPath, type: 'string' })),
  };
  const names = { kind, plural, singular: kind.toLowerCase(), listKind: `${kind}List` };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${controlGroup}`, uid: plural, resourceVersion: '1', creationTimestamp: '' },
    spec: { group: controlGroup, names, scope: 'Cluster', versions: [version] },
    status: { acceptedNames: names, conditions: [{ type: 'Established', status: 'True' }] },
  };
}

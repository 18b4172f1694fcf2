/** A part of a manifest, in which `$port`, `$ns` and `$code` are yet to be filled in. */
type Fields = Readonly<Record<string, unknown>>;

/** An entry of `features.yaml` or `mistakes.yaml`. README.md explains the fields. */
export interface Change {
  readonly app?: Fields;
  readonly pod?: Fields;
  readonly test?: Fields;
  readonly service?: Fields;
  readonly policy?: Fields;
  readonly volume?: { readonly name: string };
  readonly mount?: Fields;
  readonly init?: Fields;
  readonly beside?: Fields;
  readonly first?: string;
  readonly worker?: string;
  readonly host?: string;
  readonly port?: number | string;
  readonly needsImage?: boolean;
}

export interface Manifest extends Fields {
  readonly kind: 'ConfigMap' | 'Secret' | 'Service' | 'NetworkPolicy' | 'Pod';
  readonly metadata: Fields & { readonly name: string };
}

export interface Chart {
  readonly objects: readonly Manifest[];
  readonly server: Manifest;
  /** A Helm test that connects to the server. */
  readonly test?: Manifest;
}

export const image = 'web:1';

/** Long enough for a server to listen on a busy host, and short enough for a probe to decide within a stage. */
const probeTimes = { initialDelaySeconds: 3, periodSeconds: 3, timeoutSeconds: 10, failureThreshold: 2 };
const settings = { MODE: 'fast', 'check.sh': '#!/bin/sh\necho checked\n' };

/** A sound chart, with these changes. Later ones win. */
export function chartWith(changes: readonly Change[]): Chart {
  const last: Change = Object.assign({}, ...changes);
  const service = { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 'http' }] };
  const objects = [
    manifest('ConfigMap', 'settings', { data: settings }),
    manifest('Secret', 'login', { stringData: { password: 'pw' } }),
    manifest('Service', 'web', { spec: Object.assign(service, ...all(changes, 'service')) }),
  ];
  if (last.host?.endsWith('alias')) {
    const externalName = last.host === 'alias' ? 'web.$ns.svc.cluster.local' : 'web';
    objects.push(manifest('Service', last.host, { spec: { type: 'ExternalName', externalName } }));
  }
  if (last.policy) objects.push(manifest('NetworkPolicy', 'rules', { spec: { podSelector: {}, ...last.policy } }));
  return { objects, server: serverPod(changes, last), ...(!last.worker && { test: testPod(last) }) };
}

function serverPod(changes: readonly Change[], { worker }: Change): Manifest {
  const volumeMounts = changes.flatMap(({ volume, mount }) =>
    volume ? { name: volume.name, mountPath: `/${volume.name}`, ...mount } : [],
  );
  const first = all(changes, 'first');
  const app = {
    name: 'app',
    ports: [{ name: 'http', containerPort: '$port' }],
    env: [{ name: 'LISTEN', value: '0.0.0.0:$port' }],
    run: worker ?? (first.length > 0 ? ['set -e', ...first, 'exec serve'].join('\n') : undefined),
  };
  const mounting = (fields: Fields) => container({ volumeMounts, ...fields });
  const spec = {
    terminationGracePeriodSeconds: 4,
    volumes: all(changes, 'volume'),
    initContainers: all(changes, 'init').map(mounting),
    containers: [all(changes, 'app').reduce(merged, app), ...all(changes, 'beside')].map(mounting),
  };
  return {
    kind: 'Pod',
    // The finalizer keeps the last status readable.
    metadata: { name: 'web', labels: { app: 'web' }, finalizers: ['example.com/keep'] },
    spec: all(changes, 'pod').reduce(merged, spec),
  };
}

function testPod({ host = 'web', port = 80, test }: Change): Manifest {
  // Policies apply once the pod's IP is reported. Only nc has a timeout for a connection that is dropped.
  const run = `sleep 8; nc -w 4 ${host} ${port} </dev/null && wget -qO /dev/null ${host}:${port}`;
  return {
    kind: 'Pod',
    metadata: { name: 'test', labels: { app: 'test' }, annotations: { 'helm.sh/hook': 'test' } },
    spec: {
      restartPolicy: 'Never',
      dnsConfig: { options: [{ name: 'timeout', value: '2' }] },
      containers: [container({ name: 'client', run })],
      ...test,
    },
  };
}

function container({ run, ...fields }: Fields): Fields {
  const completed = Object.entries(fields).map(([name, value]) => [
    name,
    name.endsWith('Probe') ? { ...probeTimes, ...Object(value) } : value,
  ]);
  return { image, ...(run !== undefined && { command: ['sh', '-c', run] }), ...Object.fromEntries(completed) };
}

/** Lists are joined, and other fields replaced. */
function merged(base: Fields, patch: Fields): Fields {
  const entries = Object.entries(patch).map(([name, value]) => {
    const before = base[name];
    return [name, Array.isArray(before) ? before.concat(value) : value];
  });
  return { ...base, ...Object.fromEntries(entries) };
}

function all<Name extends keyof Change>(changes: readonly Change[], name: Name): NonNullable<Change[Name]>[] {
  return changes.map((change) => change[name]).filter((value) => value !== undefined) as NonNullable<Change[Name]>[];
}

function manifest(kind: Manifest['kind'], name: string, content: Fields): Manifest {
  return { kind, metadata: { name }, ...content };
}

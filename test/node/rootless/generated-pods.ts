import * as fc from 'fast-check';
import { claim } from './rootless-machine.ts';

const writable = ['claim', 'ephemeral', 'disk', 'memory', 'sub-path', 'node'] as const;
const readOnly = ['config', 'secret', 'downward', 'projected'] as const;
const handlers = ['exec', 'httpGet', 'tcpSocket'] as const;
const probeKinds = ['startupProbe', 'livenessProbe', 'readinessProbe'] as const;

/** A probe of a frozen container fails after so many seconds. */
export const probeTimeoutSeconds = 4;

export interface PodShape {
  readonly writable: readonly (typeof writable)[number][];
  readonly readOnly: readonly (typeof readOnly)[number][];
  readonly steps: readonly ('init' | 'sidecar')[];
  readonly probes: Partial<Record<(typeof probeKinds)[number], (typeof handlers)[number]>>;
  readonly hooks: readonly ('postStart' | 'preStop')[];
  readonly restartPolicy: 'Always' | 'OnFailure' | 'Never';
}

const everything: PodShape = {
  writable,
  readOnly,
  steps: ['init', 'sidecar', 'init'],
  probes: { startupProbe: 'tcpSocket', livenessProbe: 'exec', readinessProbe: 'httpGet' },
  hooks: ['postStart', 'preStop'],
  restartPolicy: 'Always',
};

const anyHandler = fc.constantFrom(...handlers);
const anyShape: fc.Arbitrary<PodShape> = fc.record({
  writable: fc.subarray([...writable], { minLength: 1 }),
  readOnly: fc.subarray([...readOnly]),
  steps: fc.array(fc.constantFrom('init', 'sidecar'), { maxLength: 3 }),
  probes: fc.record(
    { startupProbe: anyHandler, livenessProbe: anyHandler, readinessProbe: anyHandler },
    { requiredKeys: [] },
  ),
  hooks: fc.subarray(['postStart', 'preStop'] as const as ('postStart' | 'preStop')[]),
  restartPolicy: fc.constantFrom('Always', 'OnFailure', 'Never'),
});

/** One pod with every feature, and `count` by the seed. */
export async function podShapes(seed: number, count: number): Promise<PodShape[]> {
  return [everything, ...(await fc.sample(anyShape, { seed, numRuns: count }))];
}

/** The containers of such a pod that run once. Each appends its name to the file `runs` of every writable volume, and logs it. */
export function oneTimeContainers({ steps, restartPolicy }: PodShape): string[] {
  const inits = steps.flatMap((step, at) => (step === 'init' ? `init-${at}` : []));
  return restartPolicy === 'Always' ? inits : [...inits, 'task'];
}

/** The pod, its Service and what its volumes need. Its first container serves its name over HTTP, and has the volumes below /rw and /ro. */
export function podObjects(name: string, shape: PodShape, image: string): object[] {
  const volumeMounts = [
    ...shape.writable.map((kind) => ({
      name: kind,
      mountPath: `/rw/${kind}`,
      ...(kind === 'sub-path' && { subPath: 'part' }),
    })),
    ...shape.readOnly.map((kind) => ({ name: kind, mountPath: `/ro/${kind}` })),
  ];
  const container = (own: string, script: string) => ({
    name: own,
    image,
    command: ['sh', '-ec', script],
    volumeMounts,
  });
  const once = (own: string) =>
    container(own, `for dir in /rw/*; do echo ${own} >> $dir/runs; done; echo ${own} has run`);
  const serve = (port: number) => `echo ${name} > /tmp/index.html; exec httpd -f -h /tmp -p ${port}`;
  const initContainers = shape.steps.map((step, at) =>
    step === 'init'
      ? once(`init-${at}`)
      : {
          ...container(`sidecar-${at}`, serve(81 + at)),
          restartPolicy: 'Always',
          readinessProbe: probe('httpGet', 81 + at, 1),
        },
  );
  const main = {
    ...container('main', serve(80)),
    // A busy host must kill no container. Each failed probe still has its Event.
    ...Object.fromEntries(
      Object.entries(shape.probes).map(([kind, handler]) => [
        kind,
        probe(handler, 80, kind === 'readinessProbe' ? 1 : 60),
      ]),
    ),
    lifecycle: Object.fromEntries(shape.hooks.map((hook) => [hook, { exec: { command: ['touch', `/tmp/${hook}`] } }])),
  };
  const sources = volumeSources(name);
  const spec = {
    terminationGracePeriodSeconds: 1,
    restartPolicy: shape.restartPolicy,
    initContainers,
    containers: shape.restartPolicy === 'Always' ? [main] : [main, once('task')],
    volumes: volumeMounts.map((mount) => ({ name: mount.name, ...sources[mount.name] })),
  };
  const metadata = { name, labels: { app: name } };
  const service = { selector: metadata.labels, ports: [{ port: 80 }] };
  return [
    ...(shape.writable.includes('claim') ? [claim(name)] : []),
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { key: 'config\n' } },
    { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { key: 'secret\n' } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: service },
    { apiVersion: 'v1', kind: 'Pod', metadata, spec },
  ];
}

function volumeSources(name: string) {
  return {
    claim: { persistentVolumeClaim: { claimName: name } },
    ephemeral: { ephemeral: { volumeClaimTemplate: { spec: claim(name).spec } } },
    disk: { emptyDir: {} },
    memory: { emptyDir: { medium: 'Memory', sizeLimit: '1Mi' } },
    'sub-path': { emptyDir: { medium: 'Memory' } },
    node: { hostPath: { path: `/srv/${name}`, type: 'DirectoryOrCreate' } },
    config: { configMap: { name } },
    secret: { secret: { secretName: name } },
    downward: { downwardAPI: { items: [{ path: 'key', fieldRef: { fieldPath: 'metadata.name' } }] } },
    projected: { projected: { sources: [{ secret: { name } }] } },
  };
}

function probe(handler: (typeof handlers)[number], port: number, failureThreshold: number) {
  const action = handler === 'exec' ? { command: ['true'] } : { port };
  return { [handler]: action, periodSeconds: 1, timeoutSeconds: probeTimeoutSeconds, failureThreshold };
}

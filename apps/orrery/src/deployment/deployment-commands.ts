import { type Command, command, type Flags } from '../command-line/command.ts';

const deployment = () => import('./deployment.driver.ts');

/** Without defaults here: a directory keeps the flags of its last run. */
export const deploymentFlags = {
  nodes: { value: 'N', about: 'number of nodes, up to 20 (default 1)' },
  'spare-nodes': {
    value: 'N',
    about: 'write credentials for so many more nodes, which kubectl scale starts (default 0)',
  },
  containers: { value: 'simulated|runc', about: 'runc: real nodes, in privileged pods (default simulated)' },
  topology: {
    value: 'dev|ha',
    about: 'ha: three of NATS, storage and API server, and two of each leader (default dev)',
  },
  'nats-url': { value: 'URL', about: 'use your own NATS, as orrery up does; the files that it names are copied' },
  namespace: { short: 'n', value: 'NAMESPACE', about: 'where the services run in the outer cluster (default orrery)' },
  server: { value: 'URL', about: "the API's external URL, for its certificate (default https://127.0.0.1:16443)" },
  registry: { value: 'HOST[/PATH]', about: 'where the images are (default orrery.local)' },
  'node-folder': { value: 'DIR', about: 'host directory of real nodes (default /var/lib/orrery-nodes/NAMESPACE)' },
  service: {
    value: 'FILE',
    multiple: true,
    about: 'also deploy your own service, with the dependencies of its project',
  },
  reset: { value: 'service', about: 'drop the services of the last run' },
} satisfies Flags;

export const deploymentCommands: readonly Command[] = [
  command({
    name: 'deployment write',
    operands: ['DIR'],
    summary: 'write keys and manifests that deploy each service separately, on Kubernetes or Docker',
    examples: ['orrery deployment write inner --topology ha --registry registry.example/team'],
    flags: deploymentFlags,
    run: async (call) => (await deployment()).write(call),
  }),
  command({
    name: 'deployment images',
    operands: ['DIR'],
    summary: "build a deployment's images into DIR/images.tar, from the package and this host's binaries",
    flags: { push: { about: "also push them to the deployment's --registry, with skopeo" } },
    run: async ({ operands: [directory = ''], values, terminal }) =>
      (await deployment()).images(directory, values.push, terminal),
  }),
  command({
    name: 'deployment scale-storage',
    operands: ['DIR', 'N'],
    summary: "add or remove storage members in kubectl's cluster, with their PVCs",
    examples: ['orrery deployment scale-storage inner 3'],
    run: async ({ operands: [directory = '', count = ''], terminal }) =>
      (await import('./scale-storage.driver.ts')).scaleStorage(directory, count, terminal),
  }),
];

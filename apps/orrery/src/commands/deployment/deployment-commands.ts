import { type Command, onChosenCluster, standalone } from '../../command-line/command.ts';
import { deploymentFlagGroups, deploymentFlags } from './deployment-flags.ts';

const deployment = () => import('./deployment.driver.ts');

export const deploymentCommands: readonly Command[] = [
  standalone({
    name: 'deployment write',
    operands: ['DIR'],
    summary: 'write keys and manifests that deploy each service separately, on Kubernetes or Docker',
    examples: ['orrery deployment write inner --topology ha --registry registry.example/team'],
    flags: deploymentFlags,
    flagGroups: deploymentFlagGroups,
    run: async (call) => (await deployment()).write(call),
  }),
  standalone({
    name: 'deployment images',
    operands: ['DIR'],
    summary: "build a deployment's images into DIR/images.tar, from the package and this host's binaries",
    flags: { push: { about: "also push them to the deployment's --registry, with skopeo" } },
    run: async ({ operands: [directory = ''], values, terminal }) =>
      (await deployment()).images(directory, values.push, terminal),
  }),
  onChosenCluster({
    name: 'deployment scale-storage',
    operands: ['DIR', 'N'],
    summary: "add or remove storage members in kubectl's cluster, with their PVCs",
    examples: ['orrery deployment scale-storage inner 3'],
    run: async ({ operands: [directory = '', count = ''], terminal }) =>
      (await import('./scale-storage.driver.ts')).scaleStorage(directory, count, terminal),
  }),
];

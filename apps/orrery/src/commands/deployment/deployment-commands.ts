import { type Command, standalone } from '../../command-line/command.ts';
import { deploymentFlagGroups, deploymentFlags, imageFlags } from './deployment-flags.ts';

export const deploymentCommands: readonly Command[] = [
  standalone({
    name: 'deployment write',
    operands: ['DIR'],
    summary: 'write keys and manifests that deploy each service separately, on Kubernetes or Docker',
    examples: ['orrery deployment write inner --topology ha --registry registry.example/team'],
    flags: deploymentFlags,
    flagGroups: deploymentFlagGroups,
    run: async (call) => (await import('./deployment.driver.ts')).write(call),
  }),
  standalone({
    name: 'deployment images',
    operands: ['DIR', '[SERVICE]'],
    summary:
      "build a deployment's images into DIR/images.tar, or one into DIR/SERVICE.tar, and put their tags into its manifests",
    examples: ['orrery deployment images inner scheduler --push'],
    flags: imageFlags,
    run: async (call) => (await import('./deployment-images.driver.ts')).images(call),
  }),
  standalone({
    name: 'deployment scale-storage',
    operands: ['DIR', 'N'],
    summary: "add or remove storage members in kubectl's cluster, with their PVCs, and wait until all vote",
    examples: ['orrery deployment scale-storage inner 3'],
    run: async ({ operands: [directory = '', count = ''], terminal }) =>
      (await import('./scale-storage.driver.ts')).scaleStorage(directory, count, terminal),
  }),
  standalone({
    name: 'deployment rotate',
    operands: ['DIR'],
    summary: "replace a running deployment's NATS passwords and leaf certificates, without a restart",
    run: async ({ operands: [directory = ''], terminal }) =>
      (await import('./rotate.driver.ts')).rotate(directory, terminal),
  }),
  standalone({
    name: 'deployment reset-quorum',
    operands: ['DIR'],
    summary: 'after storage has lost its quorum, start all its members from the most complete one',
    run: async ({ operands: [directory = ''], terminal }) =>
      (await import('./deployed-state.driver.ts')).resetQuorum(directory, terminal),
  }),
];

import { type Command, internalCommand } from './command-line/command.ts';
import { clusterFlags } from './options/up-flags.ts';
import { asKubeApiServerFlags } from './other-tools/envtest/envtest-flags.ts';

/** The commands that run a cluster, or its simulated nodes, in their process. `tools/bundle/orrery-program.mjs` names them too. */
export const launcherCommands: readonly Command[] = [
  internalCommand({
    name: 'run',
    summary: 'be the launcher of a data directory; orrery up and orrery join start it',
    flags: clusterFlags,
    run: async (call) => (await import('./launcher/cluster-process.ts')).runLauncher(call),
  }),
  internalCommand({
    name: 'as-kube-apiserver',
    operands: ['[FLAG...]'],
    summary: "be envtest's kube-apiserver",
    flags: asKubeApiServerFlags,
    run: async (call) => (await import('./other-tools/envtest/as-kube-apiserver.driver.ts')).asKubeApiServer(call),
  }),
  internalCommand({
    name: 'run-simulated-nodes',
    operands: ['DIRECTORY'],
    summary: 'be the process of --node-processes shared; the launcher starts it',
    run: async ({ operands: [root = ''] }) => (await import('./launcher/cluster-process.ts')).runSimulatedNodes(root),
  }),
];

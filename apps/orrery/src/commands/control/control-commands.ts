import { type Command, onChosenCluster, onRunningCluster } from '../../command-line/command.ts';
import {
  advanceFlags,
  exportFlags,
  forkFlags,
  importFlags,
  operationFlags,
  saveFlags,
  settleFlags,
} from './control-flags.ts';

const requests = () => import('./control-requests.ts');

export const controlCommands: readonly Command[] = [
  onRunningCluster({
    name: 'time now',
    summary: "print the cluster's time",
    run: async (call) => (await requests()).now(call),
  }),
  onRunningCluster({
    name: 'time advance',
    operands: ['DURATION'],
    summary: "advance the cluster's clock; timers fire in order",
    examples: ['orrery time advance 6h'],
    flags: advanceFlags,
    run: async (call) => (await requests()).advance(call),
  }),
  onRunningCluster({
    name: 'time pause',
    summary: "stop the cluster's clock",
    run: async (call) => (await requests()).setPaused(call, true),
  }),
  onRunningCluster({
    name: 'time resume',
    summary: "let the cluster's clock run again",
    run: async (call) => (await requests()).setPaused(call, false),
  }),
  onRunningCluster({
    name: 'settle',
    summary: 'wait until no controller has work left',
    flags: settleFlags,
    run: async (call) => (await requests()).settle(call),
  }),
  onRunningCluster({
    name: 'snapshot save',
    operands: ['NAME'],
    summary: 'save all objects and the time of a running cluster',
    flags: saveFlags,
    run: async (call) => (await requests()).save(call),
  }),
  onRunningCluster({
    name: 'snapshot restore',
    operands: ['NAME'],
    summary: 'reset a running cluster to a snapshot',
    flags: operationFlags,
    run: async (call) => (await requests()).restore(call),
  }),
  onRunningCluster({
    name: 'snapshot export',
    operands: ['NAME', 'FILE'],
    summary: 'write a snapshot to a file, from which orrery up --from starts a cluster',
    examples: [
      'orrery snapshot export seeded seeded.orrery --images',
      'orrery snapshot export seeded - | zstd -o seeded.zst',
    ],
    flags: exportFlags,
    inDocker: { outputs: [1] },
    run: async (call) => (await import('../cluster-file/export-command.driver.ts')).exportSnapshot(call),
  }),
  onRunningCluster({
    name: 'snapshot list',
    summary: "list a cluster's snapshots",
    run: async (call) => (await requests()).list(call),
  }),
  onRunningCluster({
    name: 'snapshot delete',
    operands: ['NAME'],
    summary: 'delete a snapshot',
    run: async (call) => (await requests()).remove(call),
  }),
  onRunningCluster({
    name: 'fork',
    operands: ['CLUSTER'],
    summary: 'start an independent copy of a cluster, by default a simulated one',
    examples: ['orrery fork what-if', 'orrery fork before --name dev --at 10m'],
    flags: forkFlags,
    inDocker: 'host',
    run: async (call) => (await import('./fork-command.driver.ts')).fork(call),
  }),
  onChosenCluster({
    name: 'import',
    operands: ['CLUSTER', '[FILE...]'],
    summary: 'start a simulated copy of any cluster, from a dump, a support bundle or a kubeconfig',
    examples: [
      'orrery import staging --kubeconfig ~/.kube/config',
      'orrery import customer support-bundle.tar.gz',
      'kubectl get nodes,ns,all,pdb,pv,pvc,sc,csinodes,quota,limits,events -A -o json | orrery import staging -',
    ],
    flags: importFlags,
    run: async (call) => (await import('./import-command.ts')).importCluster(call),
  }),
];

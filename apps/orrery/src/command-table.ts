import { UsageError } from '@orrery/cluster';
import { runFlags, upFlags } from './cluster-options/up-flags.ts';
import { chosenCluster } from './clusters/known-clusters.driver.ts';
import { type Command, command } from './command-line/command.ts';
import { completionScripts } from './command-line/completion.ts';
import { followFlags, following } from './command-line/follow-flags.ts';
import { help } from './command-line/help.ts';
import { timeoutFlag, timeoutOf } from './command-line/timeout-flag.ts';
import { typesCommand } from './crd-types/types-command.ts';
import { envtestFlags } from './envtest/envtest-flags.ts';
import { instanceCommands } from './instance-commands.ts';
import { joinFlags, nodeFlags, tokenFlags } from './node-bootstrap/join-flags.ts';
import { statusCommand } from './status/status-command.ts';
import { restoreChoices, restoreFlags, snapshotFlags } from './storage/storage-flags.ts';

const images = () => import('./image/image-command.driver.ts');
const wholeCluster = () => import('./backup/cluster-backup.driver.ts');
const storage = () => import('./storage/storage-command.driver.ts');

/** All commands, in the order of the help. Each loads its code when it runs, so that `orrery status` answers at once. */
export const commands: readonly Command[] = [
  command({
    name: 'up',
    operands: ['[CLUSTER]'],
    summary: 'start a cluster and wait until it is ready; it finds its earlier data',
    examples: ['orrery up dev --bus memory --kubeconfig-merge', 'orrery up --detach --ephemeral --port 0 --json'],
    flags: upFlags,
    run: async (call) => (await import('./up/up-command.driver.ts')).up(call),
  }),
  command({
    name: 'down',
    operands: ['[CLUSTER]'],
    summary: 'stop it; nothing stays behind but the data',
    flags: {
      remove: { about: 'delete the data of a named cluster as well' },
      timeout: { ...timeoutFlag('30s').timeout, about: 'kill what has not stopped after so long' },
    },
    run: async ({ values, operands, terminal }) => {
      const { root, name } = chosenCluster(values, operands[0]);
      // A folder that a person has chosen may hold other files.
      if (values.remove && name === undefined) throw new UsageError('--remove needs the name of a cluster');
      const { down } = await import('./down/down-command.driver.ts');
      await down(root, values.remove, terminal, timeoutOf(values));
    },
  }),
  command({
    name: 'upgrade',
    operands: ['[CLUSTER]'],
    summary: 'have this version run a running cluster, service by service; containers run on',
    flags: timeoutFlag('15m'),
    run: async ({ values, operands, terminal }) => {
      const { upgrade } = await import('./upgrade/upgrade-command.driver.ts');
      await upgrade(chosenCluster(values, operands[0]), timeoutOf(values), terminal);
    },
  }),
  command({
    name: 'list',
    summary: 'named clusters, ephemeral ones, and the one of this folder',
    run: async (call) => (await import('./list/list-command.ts')).list(call),
  }),
  statusCommand,
  command({
    name: 'doctor',
    summary: 'what this machine can run, what is missing, and how to fix it',
    run: async (call) => (await import('./doctor/doctor-command.driver.ts')).doctor(call),
  }),
  command({
    name: 'logs',
    operands: ['[SERVICE]'],
    summary: 'the log of a service, of one instance, or of all',
    examples: ['orrery logs scheduler -f', 'orrery logs kubelet-node-1 --name dev --tail 20'],
    flags: followFlags,
    run: async ({ values, operands, terminal }) =>
      (await import('./logs/logs-command.ts')).logs(chosenCluster(values), operands[0], following(values), terminal),
  }),
  command({
    name: 'events',
    operands: ['[SUBJECT]'],
    summary: 'the registry log as lines; with -f the messages on the bus too',
    examples: [
      'orrery events -f',
      'orrery events registry.core.pods',
      'orrery events -f api.system:kube-scheduler --json',
    ],
    flags: followFlags,
    run: async ({ values, operands, terminal }) =>
      (await import('./events/events-command.ts')).events(
        chosenCluster(values),
        operands[0],
        following(values),
        terminal,
      ),
  }),
  ...instanceCommands,
  command({
    name: 'token create',
    summary: 'print the command with which another machine joins; needs up --node-ip',
    flags: tokenFlags,
    run: async (call) => (await import('./token/token-command.ts')).createToken(call),
  }),
  command({
    name: 'join',
    operands: ['HOST:PORT'],
    summary: 'make this machine a node of the cluster there, until orrery down',
    flags: joinFlags,
    run: async (call) => (await import('./join/join-command.driver.ts')).join(call),
  }),
  command({
    name: 'new controller',
    operands: ['NAME', '[FOLDER]'],
    summary: 'write the project of an operator: kind, reconciler, test, manifests, Dockerfile',
    examples: ['orrery new controller website'],
    run: async ({ operands: [name = '', folder = name], terminal }) => {
      const { newController } = await import('./new-controller/new-controller.driver.ts');
      const lines: string[] = [];
      await newController(name, folder, (line) => lines.push(line));
      terminal.result({ folder }, lines.join('\n'));
    },
  }),
  typesCommand,
  command({
    name: 'envtest',
    operands: ['[FOLDER]'],
    summary: 'write kube-apiserver, etcd and kubectl for envtest, and print their folder',
    examples: [
      'KUBEBUILDER_ASSETS=$(orrery envtest --preset bare) go test ./...',
      'orrery envtest bin/k8s --preset full --nodes 3',
    ],
    flags: envtestFlags,
    run: async (call) => (await import('./envtest/envtest-command.driver.ts')).envtest(call),
  }),
  command({
    name: 'image build',
    operands: ['REFERENCE'],
    summary: 'make an image from a static binary',
    flags: { binary: { value: 'FILE', default: 'busybox', about: 'a path, or a program on PATH' } },
    run: async ({ values, operands: [reference = ''], terminal }) =>
      (await images()).imageBuild(chosenCluster(values).root, reference, values.binary, terminal),
  }),
  command({
    name: 'image load',
    operands: ['ARCHIVE'],
    summary: 'give the nodes an OCI or docker archive',
    run: async ({ values, operands: [archive = ''], terminal }) =>
      (await images()).imageLoad(chosenCluster(values).root, archive, terminal),
  }),
  command({
    name: 'backup',
    operands: ['FOLDER'],
    summary: 'save the whole cluster: its state, keys and certificates',
    run: async ({ values, operands: [folder = ''], terminal }) =>
      (await wholeCluster()).backUp(chosenCluster(values), folder, terminal),
  }),
  command({
    name: 'restore',
    operands: ['FOLDER'],
    summary: 'make a new data folder from such a backup',
    examples: ['orrery restore saved --name again --topology ha'],
    flags: { topology: { value: 'single|ha', about: 'of the restored cluster (default: as it was)' } },
    run: async ({ values, operands: [folder = ''], terminal }) =>
      (await wholeCluster()).restore(chosenCluster(values), folder, values.topology, terminal),
  }),
  command({
    name: 'storage backup',
    operands: ['FILE'],
    summary: "save the cluster's state, as etcdctl snapshot save does",
    run: async ({ values, operands: [file = ''], terminal }) =>
      (await storage()).storageBackup(chosenCluster(values), file, terminal),
  }),
  command({
    name: 'storage restore',
    operands: ['FILE'],
    summary: "make a new cluster's storage from a backup, ours or etcd's",
    flags: restoreFlags,
    run: async ({ values, operands: [file = ''], terminal }) =>
      (await storage()).storageRestore(chosenCluster(values).root, file, restoreChoices(values), terminal),
  }),
  command({
    name: 'storage snapshot-status',
    operands: ['FILE'],
    summary: 'hash, revision, keys and size of a backup',
    flags: snapshotFlags,
    run: async ({ values, operands: [file = ''], terminal }) =>
      (await storage()).storageSnapshotStatus(file, values['skip-hash-check'], terminal),
  }),
  command({
    name: 'completion',
    operands: ['bash|zsh|fish'],
    summary: 'print the script with which a shell completes commands',
    examples: ['source <(orrery completion bash)', 'orrery completion fish | source'],
    run: ({ operands: [shell = ''], terminal }) => {
      const script = completionScripts.get(shell);
      if (script === undefined) throw new UsageError(`orrery completion knows bash, zsh and fish, not "${shell}"`);
      terminal.result({ script }, script);
    },
  }),
  command({
    name: 'version',
    summary: 'print the version',
    flags: { version: { about: 'the same, without the command' } },
    run: async ({ terminal }) => {
      const { ORRERY_VERSION: version } = await import('@orrery/service');
      terminal.result({ version }, `orrery ${version}`);
    },
  }),
  command({
    name: 'help',
    operands: ['[COMMAND...]'],
    summary: 'the commands, or the options of one',
    run: ({ operands, terminal }) => terminal.print(help(operands, commands, terminal.paint)),
  }),
  command({
    name: 'run',
    summary: 'be the process of a cluster; orrery up starts it',
    internal: true,
    flags: runFlags,
    run: async (call) => (await import('./run/cluster-process.ts')).run(call),
  }),
  command({
    name: 'run-node',
    summary: 'be the process of a joined machine; orrery join starts it',
    internal: true,
    flags: nodeFlags,
    run: async (call) => (await import('./run/cluster-process.ts')).runJoined(call),
  }),
  command({
    name: 'complete',
    operands: ['[WORD...]'],
    summary: 'the ways to finish the last word; completion scripts ask it',
    internal: true,
    run: async (call) => (await import('./completion/complete-command.ts')).complete(call, commands),
  }),
  command({
    name: 'as-kube-apiserver',
    operands: ['[FLAG...]'],
    summary: "be envtest's kube-apiserver",
    internal: true,
    flags: envtestFlags,
    run: async (call) => (await import('./envtest/as-kube-apiserver.driver.ts')).asKubeApiServer(call),
  }),
  command({
    name: 'as-etcd',
    operands: ['[FLAG...]'],
    summary: "be envtest's etcd",
    internal: true,
    run: async (call) => (await import('./envtest/as-etcd.ts')).asEtcd(call),
  }),
];

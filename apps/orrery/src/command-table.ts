import { UsageError } from '@orrery/cluster/basics';
import {
  type Command,
  deploymentFlag,
  internalCommand,
  onChosenCluster,
  onRunningCluster,
  onStoredCluster,
  standalone,
} from './command-line/command.ts';
import { completionScripts } from './command-line/completion.ts';
import { followFlags, following } from './command-line/follow-flags.ts';
import { help, overview } from './command-line/help.ts';
import { timeoutFlag, timeoutOf } from './command-line/option-values.ts';
import { checkFlags } from './commands/check/check-flags.ts';
import { controlCommands } from './commands/control/control-commands.ts';
import { dashboardCommand } from './commands/dashboard/dashboard-command.ts';
import { deploymentCommands } from './commands/deployment/deployment-commands.ts';
import { consumerCommands } from './commands/events/consumer-commands.ts';
import { exploreCommands } from './commands/explore/explore-commands.ts';
import { historyCommands } from './commands/history/history-commands.ts';
import { mappingCommands } from './commands/image/mapping-commands.ts';
import { instanceCommands } from './commands/instance-commands.ts';
import { joinCommands } from './commands/join/join-commands.ts';
import { isSearch, searchFlags } from './commands/logs/search-flags.ts';
import { monitoringCommands } from './commands/monitoring/monitoring-commands.ts';
import { processCommands } from './commands/process-commands.ts';
import { statusCommand } from './commands/status/status-command.ts';
import { backupFlags, restoreChoices, restoreFlags, snapshotFlags } from './commands/storage/storage-flags.ts';
import { upgradeFlags } from './commands/upgrade/upgrade-flags.ts';
import { chosenCluster } from './data-directory/known-clusters.driver.ts';
import { launcherCommands } from './launcher-commands.ts';
import { upFlagGroups } from './options/up-flag-groups.ts';
import { driverFlags, sameConfigFlag, upFlags } from './options/up-flags.ts';
import { envtestCommandFlags } from './other-tools/envtest/envtest-flags.ts';
import { kindCommands } from './other-tools/kind/kind-commands.ts';

const images = () => import('./commands/image/image-command.driver.ts');
const imageList = () => import('./commands/image/image-list.driver.ts');
const wholeCluster = () => import('./commands/backup/cluster-backup.driver.ts');
const deployedState = () => import('./commands/deployment/deployed-state.driver.ts');
const storage = () => import('./commands/storage/storage-command.driver.ts');

/** All commands; `command-line/jobs.ts` orders them for the help. Each loads its code when it runs, so that `orrery status` answers at once. */
export const commands: readonly Command[] = [
  standalone({
    name: 'init',
    operands: ['[DIR]'],
    summary: 'write an orrery.yaml and its schema, for orrery up',
    run: async (call) => (await import('./commands/init/init.driver.ts')).init(call),
  }),
  onChosenCluster({
    name: 'up',
    operands: ['[CLUSTER]'],
    summary: 'start or resume a cluster, and wait until it is ready',
    examples: [
      'orrery up dev --bus memory --kubeconfig-merge',
      'orrery up --config orrery.yaml',
      'orrery up dev --driver docker --publish 8080:80',
      'orrery up dev --from seeded.orrery',
      'orrery up --run controller:latest=bin/manager',
      'orrery up --detach --ephemeral --port 0 --json',
    ],
    flags: upFlags,
    flagGroups: upFlagGroups,
    run: async (call) => (await import('./commands/init/project-config.driver.ts')).upAsTyped(call),
  }),
  onStoredCluster({
    name: 'down',
    operands: ['[CLUSTER]'],
    summary: 'stop a cluster and keep its data',
    flags: {
      remove: {
        about:
          'also delete the data, but never through a mount; of a rootless cluster without a name, only its images and volumes',
      },
      timeout: { ...timeoutFlag('30s').timeout, about: 'grace period before services are killed' },
    },
    inDocker: 'host',
    run: async ({ values, operands, terminal }) => {
      const { root, name } = chosenCluster(values, operands[0]);
      const { down, downUnnamed } = await import('./commands/down/down-command.driver.ts');
      if (values.remove && name === undefined) await downUnnamed(root, terminal, timeoutOf(values));
      else await down(root, values.remove, terminal, timeoutOf(values));
    },
  }),
  onStoredCluster({
    name: 'upgrade',
    operands: ['[CLUSTER]'],
    summary: 'upgrade a running cluster to this version, without stopping its containers',
    examples: [
      'orrery upgrade dev --kubernetes-version 1.37',
      'orrery upgrade --all-hosts',
      'orrery upgrade --all-hosts --config orrery.yaml',
      'orrery upgrade --instance scheduler-1',
    ],
    flags: upgradeFlags,
    inDocker: { rejected: 'orrery down and orrery up start it on the image of this version, with its data' },
    run: async (call) => (await import('./commands/upgrade/run-upgrade.ts')).runUpgrade(call),
  }),
  standalone({
    name: 'list',
    summary: 'list named and ephemeral clusters, and the one in this directory',
    run: async (call) => (await import('./commands/list/list-command.ts')).list(call),
  }),
  statusCommand,
  onStoredCluster({
    name: 'config view',
    operands: ['[CLUSTER]'],
    summary: "print a cluster's specification, without its secrets",
    examples: ['orrery config view dev'],
    run: async (call) => (await import('./commands/config/view-command.ts')).view(call),
  }),
  standalone({
    name: 'config schema',
    summary: 'print the JSON Schema of the file of --config, for editors',
    run: async ({ terminal }) => {
      const schema = (await import('./commands/config/spec-schema.ts')).specSchema();
      terminal.result(schema, JSON.stringify(schema, undefined, 2));
    },
  }),
  dashboardCommand,
  ...deploymentCommands,
  ...monitoringCommands,
  standalone({
    name: 'doctor',
    summary: 'check what this host can run, and print fixes',
    flags: {
      probe: { about: 'run a real pod in a temporary cluster, offline; exit with 1 if a step fails' },
      cluster: { about: "test the running cluster's network with short-lived pods; exit with 1 if a step fails" },
      driver: {
        value: 'native|docker',
        about:
          'what --probe tests (default: $ORRERY_DRIVER where this host cannot run real containers itself, or native)',
      },
      'driver-image': driverFlags['driver-image'],
    },
    runningClusterWith: 'cluster',
    run: async (call) => {
      const { probe, cluster } = call.values;
      if (probe && cluster) throw new UsageError('--probe and --cluster exclude each other');
      if (probe) return (await import('./commands/doctor/probe/probe-command.driver.ts')).probe(call);
      if (cluster) return (await import('./commands/doctor/cluster/cluster-command.driver.ts')).testCluster(call);
      return (await import('./commands/doctor/doctor-command.driver.ts')).doctor(call);
    },
  }),
  onRunningCluster({
    name: 'logs',
    operands: ['[SERVICE]'],
    summary: "print the logs of a service, an instance or all of them; or search the pods' recent logs",
    examples: [
      'orrery logs scheduler -f',
      'orrery logs kubelet-node-1 --name dev --tail 20',
      'orrery logs -l app=web --search timeout --since 10m',
      'orrery logs --pods -f --json',
    ],
    flags: { ...followFlags, ...searchFlags, ...deploymentFlag },
    flagGroups: { Options: ['follow', 'tail', 'deployment'], 'Searching recent logs': Object.keys(searchFlags) },
    run: async ({ values, operands: [service], terminal, deployment }) => {
      const [cluster, lines] = [chosenCluster(values), following(values)];
      if (deployment && !isSearch(values))
        return (await import('./commands/deployment/deployed-logs.driver.ts')).logs(
          deployment,
          service,
          lines,
          terminal,
        );
      if (!isSearch(values))
        return (await import('./commands/logs/logs-command.ts')).logs(cluster, service, lines, terminal);
      await (await import('./commands/logs/search-command.ts')).searchLogs(cluster, service, values, lines, terminal);
    },
  }),
  ...consumerCommands,
  onRunningCluster({
    name: 'events',
    operands: ['[SUBJECT]'],
    summary: 'print object changes from the registry log; with -f, also bus messages',
    examples: [
      'orrery events -f',
      'orrery events registry.core.pods',
      'orrery events events.billing-dead',
      'orrery events -f api.system:kube-scheduler --json',
    ],
    flags: {
      ...followFlags,
      ...deploymentFlag,
      'show-secrets': { about: 'with --json, print the values of Secrets and the bodies of bus messages' },
    },
    run: async ({ values, operands, terminal }) =>
      (await import('./commands/events/events-command.ts')).events(
        chosenCluster(values),
        operands[0],
        { ...following(values), showsSecrets: values['show-secrets'] },
        terminal,
      ),
  }),
  ...historyCommands,
  ...controlCommands,
  ...exploreCommands,
  ...instanceCommands,
  ...joinCommands,
  standalone({
    name: 'new controller',
    operands: ['NAME', '[DIR]'],
    summary: 'scaffold an operator: kind, reconciler, test, manifests, Dockerfile',
    examples: ['orrery new controller website'],
    flags: { events: { about: 'add a webhook, a finalizer, and a second Nest service that consumes protobuf events' } },
    run: async ({ operands: [name = '', folder = name], values, terminal }) => {
      const { newController } = await import('./commands/new-controller/new-controller.driver.ts');
      const lines: string[] = [];
      await newController(name, folder, (line) => lines.push(line), values.events);
      terminal.result({ folder }, lines.join('\n'));
    },
  }),
  standalone({
    name: 'types',
    operands: ['PATH', '[PATH...]'],
    summary: 'print TypeScript kinds for the CRDs in files or directories; - is standard input',
    examples: ['orrery types config/crd/bases --out src/kinds.ts', 'kubectl get crds -o yaml | orrery types -'],
    flags: { out: { value: 'FILE', about: 'write them to this file instead' } },
    run: async ({ values, operands, terminal }) =>
      (await import('./commands/crd-types/write-types.driver.ts')).writeTypes(operands, values.out, terminal),
  }),
  standalone({
    name: 'check',
    operands: ['[PATH...]'],
    summary: 'show what each Kubernetes version rejects, drops or deprecates in manifests',
    examples: [
      'orrery check config/crd/bases',
      'orrery check config/default',
      'orrery check charts/shop -f prod.yaml -n shop --kubernetes-version 1.35..1.38',
    ],
    flags: checkFlags,
    run: async (call) => (await import('./commands/check/check-command.driver.ts')).check(call),
  }),
  standalone({
    name: 'envtest',
    operands: ['[DIR]', '[-- COMMAND...]'],
    summary: "write envtest's binaries; run COMMAND with them, or print their directory",
    examples: [
      'orrery envtest --preset bare -- make test',
      'KUBEBUILDER_ASSETS=$(orrery envtest --preset bare) go test ./...',
      'orrery envtest bin/k8s --preset full --nodes 3',
    ],
    flags: envtestCommandFlags,
    run: async (call) => (await import('./other-tools/envtest/envtest-command.driver.ts')).envtest(call),
  }),
  onChosenCluster({
    name: 'driver-image',
    summary: 'build the image of --driver docker if it is missing, and print its name',
    examples: ['docker tag "$(orrery driver-image)" registry.example/orrery'],
    run: async ({ terminal }) => {
      const { ensureDriverImage } = await import('./drivers/docker/driver-image.driver.ts');
      const image = await ensureDriverImage(process.env.ORRERY_DRIVER_IMAGE || undefined, terminal);
      terminal.result({ image }, image);
    },
  }),
  standalone({
    name: 'go-clock',
    operands: ['[-- COMMAND...]'],
    summary: "print the Go build flag that makes timers follow the cluster's clock, or run COMMAND with it",
    examples: ['orrery go-clock -- go build -o bin/manager ./cmd', 'go test "$(orrery go-clock)" ./...'],
    run: async (call) => (await import('./other-tools/go-clock/go-clock-command.driver.ts')).goClock(call),
  }),
  ...kindCommands,
  onStoredCluster({
    name: 'image build',
    operands: ['REFERENCE'],
    summary: 'build an image from a static binary',
    flags: { binary: { value: 'FILE', default: 'busybox', about: 'a path, or a binary on PATH' } },
    inDocker: { inputs: ['binary'] },
    run: async ({ values, operands: [reference = ''], terminal }) =>
      (await images()).imageBuild(chosenCluster(values).root, reference, values.binary, terminal),
  }),
  onStoredCluster({
    name: 'image load',
    operands: ['IMAGE', '[IMAGE...]'],
    summary: 'load images into the nodes, from Docker, Podman or archive files',
    examples: ['orrery image load my-app:dev', 'orrery image load images.tar', 'orrery image load - < images.tar.gz'],
    flags: {
      from: {
        value: 'docker|podman',
        about: 'where the images are (default: a file of that name, Docker, then Podman)',
      },
    },
    run: async ({ values, operands, terminal }) => {
      await (await images()).imageLoad(chosenCluster(values).root, operands, values.from, terminal);
    },
  }),
  onStoredCluster({
    name: 'image list',
    summary: 'list the loaded images, and those on the running nodes',
    run: async ({ values, terminal }) => (await imageList()).imageList(chosenCluster(values).root, terminal),
  }),
  onStoredCluster({
    name: 'image remove',
    operands: ['IMAGE', '[IMAGE...]'],
    summary: 'remove images, by name or ID, and free their layers; running containers keep theirs',
    examples: ['orrery image remove my-app:dev'],
    run: async ({ values, operands, terminal }) =>
      (await imageList()).imageRemove(chosenCluster(values).root, operands, terminal),
  }),
  ...mappingCommands,
  onRunningCluster({
    name: 'backup',
    operands: ['DIR'],
    summary: "back up a cluster's state, keys and certificates",
    flags: {
      'allow-incomplete': { about: 'keep a backup that lacks a file, or a key of its objects' },
      ...deploymentFlag,
    },
    inDocker: { outputs: [0] },
    run: async ({ values, operands: [folder = ''], terminal, deployment }) => {
      const { backUp, launchedSource } = await wholeCluster();
      const source = deployment
        ? (await deployedState()).deployedSource(deployment)
        : await launchedSource(chosenCluster(values));
      await backUp(source, folder, values['allow-incomplete'], terminal);
    },
  }),
  standalone({
    name: 'restore',
    operands: ['DIR'],
    summary: "create a data directory from a backup, or replace a running deployment's objects with it",
    examples: ['orrery restore saved --name again --topology ha', 'orrery restore saved --deployment inner'],
    flags: {
      ...deploymentFlag,
      topology: { value: 'single|ha', about: 'topology of the restored cluster (default: unchanged)' },
      ...sameConfigFlag,
      driver: { ...driverFlags.driver, about: 'the driver of the orrery up command that this prints' },
    },
    run: async ({ values, given = {}, operands: [folder = ''], terminal, deployment }) => {
      if (!deployment) return (await wholeCluster()).restore(chosenCluster(values), folder, values, terminal);
      const misplaced = ['topology', 'same-config', 'driver'].find((flag) => flag in given);
      if (misplaced)
        throw new UsageError(`a deployment keeps its configuration, so --deployment takes no --${misplaced}`);
      await (await deployedState()).restore(deployment, folder, terminal);
    },
  }),
  onRunningCluster({
    name: 'storage backup',
    operands: ['FILE'],
    summary: 'save a snapshot, like etcdctl snapshot save',
    flags: backupFlags,
    inDocker: { outputs: [0] },
    run: async ({ values, operands: [file = ''], terminal }) =>
      (await storage()).storageBackup(chosenCluster(values), file, terminal, values['from-member']),
  }),
  standalone({
    name: 'storage restore',
    operands: ['FILE'],
    summary: 'restore storage from an Orrery or etcd snapshot',
    flags: restoreFlags,
    inDocker: { inputs: [0] },
    run: async ({ values, operands: [file = ''], terminal }) =>
      (await storage()).storageRestore(chosenCluster(values).root, file, restoreChoices(values), terminal),
  }),
  standalone({
    name: 'storage snapshot-status',
    operands: ['FILE'],
    summary: "print a snapshot's hash, revision, key count and size",
    flags: snapshotFlags,
    run: async ({ values, operands: [file = ''], terminal }) =>
      (await storage()).storageSnapshotStatus(file, values['skip-hash-check'], terminal),
  }),
  standalone({
    name: 'completion',
    operands: ['bash|zsh|fish'],
    summary: 'print a shell completion script',
    examples: ['source <(orrery completion bash)', 'orrery completion fish | source'],
    run: ({ operands: [shell = ''], terminal }) => {
      const script = completionScripts.get(shell);
      if (script === undefined) throw new UsageError(`orrery completion knows bash, zsh and fish, not "${shell}"`);
      terminal.result({ script }, script);
    },
  }),
  standalone({
    name: 'version',
    summary: 'print the version and the commit',
    flags: { version: { about: 'works without the command: orrery --version' } },
    run: async ({ terminal }) => {
      const { buildText, ownBuild } = await import('./host/own-build.ts');
      terminal.result(ownBuild, `orrery ${buildText(ownBuild)}`);
    },
  }),
  standalone({
    name: 'help',
    operands: ['[COMMAND...]'],
    summary: 'list the commands, or the options of one',
    run: ({ operands, terminal }) => terminal.print(help(operands, commands, terminal.paint)),
  }),
  internalCommand({
    name: 'overview',
    summary: 'what orrery prints without arguments',
    run: ({ terminal }) => terminal.print(overview(commands, terminal.paint)),
  }),
  ...launcherCommands,
  ...processCommands,
  internalCommand({
    name: 'complete',
    operands: ['[WORD...]'],
    summary: 'the ways to finish the last word; completion scripts ask it',
    run: async (call) => (await import('./commands/completion/complete-command.ts')).complete(call, commands),
  }),
];

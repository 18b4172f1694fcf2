import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ApiObject, Pod } from '@orrery/api/objects';
import { UsageError } from '@orrery/cluster/basics';
import { CommandNotFoundError, systemProcesses } from '@orrery/runtime';
import type { ServiceFile } from '@orrery/service';
import { CommandError } from '../../terminal/terminal.ts';
import type { DeployedContainer, Platform } from './platform.ts';
import { PortForwards } from './port-forwards.driver.ts';

const ownPods = '--selector=app.kubernetes.io/part-of=orrery';
const requestTimeout = '--request-timeout=20s';

/** Returns the standard output. Throws `UsageError` and `CommandError`. */
export async function kubectl(namespace: string, ...args: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await systemProcesses
    .run('kubectl', [`--namespace=${namespace}`, ...args])
    .catch((error: unknown) => {
      if (!(error instanceof CommandNotFoundError)) throw error;
      throw new UsageError(
        'the deployment has no containers on Docker, and to look on Kubernetes takes kubectl on PATH',
      );
    });
  if (exitCode !== 0) throw new CommandError(`kubectl ${args[0]}: ${stderr.trim().split('\n').at(-1)}`);
  return stdout;
}

/** The settings with which a directory starts a service. */
function serviceFileIn(directory: string, service: string): ServiceFile<unknown> {
  return JSON.parse(readFileSync(join(directory, service, 'config', `${service}.json`), 'utf8'));
}

/** The deployment in that namespace of kubectl's context. Throws `UsageError` if it has none, or another one. */
export async function onKubernetes(directory: string, namespace: string): Promise<Platform> {
  const forwarders = new PortForwards(namespace);
  const list = async () => JSON.parse(await kubectl(namespace, 'get', 'pods', ownPods, '-o=json', requestTimeout));
  await mustBeIn(directory, namespace);
  return {
    name: 'Kubernetes',
    containers: async () => ((await list()).items as Pod[]).filter(isStaying).flatMap(containersOf),
    reach: ({ id }, port) => forwarders.open(id, port),
    close: () => forwarders.close(),
    logCommand: ({ id, program }, { follow, tail }) => [
      ...(['kubectl', `--namespace=${namespace}`, 'logs', id, `--container=${program}`] as const),
      ...[`--tail=${tail}`, `--follow=${follow}`],
    ],
    restart: async (containers) =>
      void (await kubectl(
        namespace,
        'delete',
        'pods',
        '--ignore-not-found',
        ...new Set(containers.map(({ id }) => id)),
      )),
  };
}

/** Storage's Secret proves it. */
async function mustBeIn(directory: string, namespace: string): Promise<void> {
  const get = (object: string, path: string) =>
    kubectl(namespace, 'get', object, '--ignore-not-found', `-o=jsonpath={${path}}`, requestTimeout);
  const place = `the namespace ${namespace} of kubectl's context`;
  const advice = 'KUBECONFIG must name the outer cluster';
  const secret = await get('statefulset/storage', '.spec..secretName').catch((cause: unknown) => {
    throw cause instanceof CommandError ? new CommandError(`${cause.message}\n${advice}`, { cause }) : cause;
  });
  if (secret === '')
    throw new UsageError(`${place} has no statefulset/storage, and Docker no container of ${directory}; ${advice}`);
  const { accountOwner, bus } = serviceFileIn(directory, 'storage');
  const deployed = Buffer.from(await get(`secret/${secret}`, '.data.storage\\.json'), 'base64');
  if (!deployed.includes(accountOwner?.id ?? String(bus?.password)))
    throw new UsageError(`${place} has another deployment than ${directory}`);
}

function isStaying({ metadata }: ApiObject): boolean {
  return metadata.deletionTimestamp === undefined;
}

function containersOf({ metadata, spec, status }: Pod): DeployedContainer[] {
  const unscheduled = status?.conditions?.find((one) => one.type === 'PodScheduled' && one.status === 'False');
  return spec.containers.map(({ name, image = '' }) => {
    const { state = {}, lastState, ready = false } = status?.containerStatuses?.find((one) => one.name === name) ?? {};
    const { reason, message } = state.waiting ?? state.terminated ?? unscheduled ?? {};
    const crash = state.terminated ?? lastState?.terminated;
    return {
      id: metadata.name,
      replica: metadata.name,
      component: metadata.labels?.['app.kubernetes.io/name'] ?? '',
      program: name,
      tag: image.replace(/^.*:/, ''),
      state: state.running ? 'running' : crash ? 'restarting' : 'stopped',
      message: [reason, message].filter(Boolean).join(': '),
      isReady: ready,
      lastExitCode: crash?.exitCode,
      crashedAt: crash?.finishedAt ? Date.parse(crash.finishedAt) : undefined,
    };
  });
}

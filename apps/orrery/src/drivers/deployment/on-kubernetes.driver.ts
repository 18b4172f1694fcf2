import type { ApiObject, Deployment, Pod } from '@orrery/api/objects';
import { UsageError } from '@orrery/cluster/basics';
import { accountOwnerOf, firstPasswords, identityOf, loginOf, type State } from '@orrery/deploy';
import { CommandError } from '../../terminal/terminal.ts';
import { kubectl, listed, requestTimeout } from './kubectl.driver.ts';
import { liveSecrets } from './live-secrets.driver.ts';
import type { DeployedContainer, Platform } from './platform.ts';
import { PortForwards } from './port-forwards.driver.ts';

/** The deployment in its namespace of kubectl's context. Throws `UsageError` if that has none, or another one. */
export async function onKubernetes(directory: string, state: State): Promise<Platform> {
  const { namespace } = state.flags;
  const forwarders = new PortForwards(namespace);
  await mustBeIn(directory, state);
  return {
    name: 'Kubernetes',
    containers: async () => (await listed<Pod>(namespace, 'pods')).filter(isStaying).flatMap(containersOf),
    wantedReplicas: async () => {
      const workloads = await listed<Deployment>(namespace, 'deployments,statefulsets');
      return new Map(workloads.map(({ metadata, spec }) => [componentOf(metadata), spec.replicas ?? 1]));
    },
    live: liveSecrets(namespace),
    reach: ({ id }, port) => forwarders.open(id, port),
    close: () => forwarders.close(),
    logCommand: ({ id, program }, { follow, tail }) => [
      ...(['kubectl', `--namespace=${namespace}`, 'logs', id, `--container=${program}`] as const),
      ...[`--tail=${tail}`, `--follow=${follow}`],
    ],
    restart: async (containers) =>
      void (await kubectl(namespace, [
        'delete',
        'pods',
        '--ignore-not-found',
        ...new Set(containers.map(({ id }) => id)),
      ])),
  };
}

/** Storage's Secret proves it: by the identity, or as 0.5.0 wrote it, by the first password or the account's owner. */
async function mustBeIn(directory: string, state: State): Promise<void> {
  const { namespace } = state.flags;
  const get = (object: string, template: string) =>
    kubectl(namespace, ['get', object, '--ignore-not-found', `-o=jsonpath=${template}`, requestTimeout]);
  const place = `the namespace ${namespace} of kubectl's context`;
  const advice = 'KUBECONFIG must name the outer cluster';
  const config = ".spec.template.spec.volumes[?(@.name=='config')]";
  const template = `{${config}.projected.sources[0].secret.name}{${config}.secret.secretName}`;
  const secret = await get('statefulset/storage', template).catch((cause: unknown) => {
    throw cause instanceof CommandError ? new CommandError(`${cause.message}\n${advice}`, { cause }) : cause;
  });
  if (secret === '')
    throw new UsageError(`${place} has no statefulset/storage, and Docker no container of ${directory}; ${advice}`);
  const files = (await get(`secret/${secret}`, '{.data.*}')).split(' ').map((text) => Buffer.from(text, 'base64'));
  const first = loginOf('storage', firstPasswords(state));
  const proofs = [identityOf(state), first.password, accountOwnerOf(state)];
  if (!proofs.some((proof) => files.some((file) => file.includes(proof))))
    throw new UsageError(`${place} has another deployment than ${directory}`);
}

function componentOf({ labels }: ApiObject['metadata']): string {
  return labels?.['app.kubernetes.io/name'] ?? '';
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
      component: componentOf(metadata),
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

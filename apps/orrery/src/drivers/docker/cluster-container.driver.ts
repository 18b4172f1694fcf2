import { randomBytes } from 'node:crypto';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { containerPrivileges } from '@orrery/cluster/basics';
import { containerHostVariable } from '@orrery/runtime';
import { containerRoot, relaySocket, volumePath } from '../../channels/container-link/container-layout.ts';
import type { DockerNote } from '../../data-directory/cluster-record.ts';
import { DockerError, docker, spawnDocker, unlessMissing } from './docker-cli.driver.ts';
import { engineFacts } from './engine.driver.ts';
import { outOfMemory } from './engine-problems.ts';
import { Link } from './link.driver.ts';

/** As `docker inspect` reports it. */
export interface ContainerState {
  readonly Running: boolean;
  readonly OOMKilled?: boolean;
}

export interface ContainerChoices {
  readonly image: string;
  readonly isEphemeral: boolean;
  readonly ephemeralOriginal?: string | undefined;
}

/** On every container and named volume: `docker ps --all --filter label=orrery.dev/cluster`. */
const label = 'orrery.dev/cluster';
/** The variables of this host that a native cluster would have. */
const inheritedVariables = /^((https?|no)_proxy|ORRERY_(COMPAT|SET_\w+))$/i;
const removalTimeoutMs = 20_000;
const retryDelayMs = 100;

export function newContainerName(cluster: string | undefined): string {
  return ['orrery', ...(cluster === undefined ? [] : [cluster]), randomBytes(4).toString('hex')].join('-');
}

/** `undefined` where there is no such container. Throws `DockerError`. */
export async function containerState(container: string): Promise<ContainerState | undefined> {
  const state = await docker(['container', 'inspect', '--format={{json .State}}', container]).catch(unlessMissing);
  return state === undefined ? undefined : JSON.parse(state);
}

export async function hasVolume(volume: string): Promise<boolean> {
  return (await docker(['volume', 'inspect', volume]).catch(unlessMissing)) !== undefined;
}

export function volumeOf(container: string): Promise<string> {
  const format = `{{range .Mounts}}{{if eq .Destination "${volumePath}"}}{{.Name}}{{end}}{{end}}`;
  return docker(['container', 'inspect', `--format=${format}`, container]);
}

/**
 * Starts a container that waits for the host's command. An ephemeral one exits when its relay stays away, and the engine then removes it. The
 * engine removes its volume too, if that came as anonymous: so a fork takes it from `ephemeralOriginal`, a container.
 */
export async function runContainer(
  { container, volume, name, capabilities = [] }: DockerNote,
  { image, isEphemeral, ephemeralOriginal }: ContainerChoices,
): Promise<void> {
  if (volume !== undefined && !(await hasVolume(volume)))
    await docker(['volume', 'create', `--label=${label}=`, volume]);
  const args = [
    ...['--detach', `--name=${container}`, '--hostname=orrery', `--label=${label}=${name ?? ''}`, '--stop-timeout=60'],
    ...(isEphemeral ? ['--rm'] : []),
    // Podman's default is 2048 threads, for all pods together.
    ...((await engineFacts()).product === 'Podman' ? ['--pids-limit=-1'] : []),
    ...capabilities.map((capability) => `--cap-add=${capability}`),
    ephemeralOriginal ? `--volumes-from=${ephemeralOriginal}` : mountOf(volume),
    ...Object.keys(process.env).flatMap((variable) => (inheritedVariables.test(variable) ? `--env=${variable}` : [])),
    ...[`--env=${containerHostVariable}=${relaySocket}`, '--', image],
    ...(name === undefined ? [] : [`--name=${name}`]),
    ...(isEphemeral ? ['--ephemeral'] : []),
  ];
  const { optionalCapabilities } = containerPrivileges;
  try {
    await docker(['run', ...privilegeFlags(optionalCapabilities), ...args]);
  } catch (error) {
    if (!(error instanceof DockerError && /capabilit|apply caps/i.test(error.stderr))) throw error;
    await removeContainer(container);
    await docker(['run', ...privilegeFlags([]), ...args]);
  }
}

/** To a temporary container on the volume of a stopped cluster. The owners and attributes of its files need the same privileges. */
export function linkToVolume(volume: string, image: string): Promise<Link> {
  const flags = ['--rm', '--interactive', '--network=none', '--log-driver=none', '--entrypoint=orrery'];
  const env = `--env=${containerHostVariable}=${relaySocket}`;
  return Link.over(['run', ...flags, env, ...privilegeFlags([]), mountOf(volume), '--', image, 'serve-link']);
}

/** Why the container has exited; `undefined` while it runs, and where it has gone without a word. */
export async function exitReason(container: string): Promise<string | undefined> {
  const state = await containerState(container);
  if (state?.OOMKilled) return outOfMemory;
  if (!state || state.Running) return undefined;
  const logs = spawnDocker(['logs', '--tail=10', container], ['ignore', 'ignore', 'pipe']);
  const stderr = (await text(logs.stderr as Readable)).trim();
  return stderr ? `the cluster's container has exited:\n${stderr.replace(/^orrery: /gm, '')}` : undefined;
}

/** Also an anonymous volume that no other container has. Resolves when it has gone. */
export async function removeContainer(container: string): Promise<void> {
  await retried(/already in progress/, () => docker(['rm', '--force', '--volumes', container]));
}

/** Deletes a removed container's data. A shared volume goes with the last cluster in it. */
export async function removeData({ volume, isShared, name }: DockerNote, image: () => Promise<string>): Promise<void> {
  if (volume === undefined || !(await hasVolume(volume))) return;
  if (isShared) {
    const script = `rm -rf -- "$1" && for one in ${containerRoot('*')} ${containerRoot(undefined)}; do [ ! -d "$one" ] || echo "$one"; done`;
    const flags = ['--rm', '--network=none', '--entrypoint=sh', mountOf(volume)];
    const args = ['run', ...flags, '--', await image(), '-c', script, 'sh', containerRoot(name)];
    const others = await docker(args).catch((error: unknown) => {
      // Podman's result where another cluster has removed the volume meanwhile.
      if (error instanceof DockerError && error.stderr.includes(`${volume}/_data: no such file`)) return undefined;
      return unlessMissing(error);
    });
    if (others) return;
  }
  // Other clusters in it may be being removed too.
  await retried(/volume is (in use|being used)/, () => docker(['volume', 'rm', volume]));
}

function mountOf(volume: string | undefined): string {
  const named = volume === undefined ? '' : `source=${volume},`;
  return `--mount=type=volume,${named}target=${volumePath}`;
}

function privilegeFlags(optional: readonly string[]): string[] {
  const { capabilities, securityOptions, deviceCgroupRules } = containerPrivileges;
  return [
    '--cgroupns=private',
    ...[...capabilities, ...optional].map((capability) => `--cap-add=${capability}`),
    ...securityOptions.map((option) => `--security-opt=${option}`),
    ...deviceCgroupRules.map((rule) => `--device-cgroup-rule=${rule}`),
  ];
}

async function retried(passing: RegExp, remove: () => Promise<string>): Promise<void> {
  for (const end = performance.now() + removalTimeoutMs; ; await sleep(retryDelayMs)) {
    try {
      return void (await remove().catch(unlessMissing));
    } catch (error) {
      if (!(error instanceof DockerError && passing.test(error.stderr)) || performance.now() > end) throw error;
    }
  }
}

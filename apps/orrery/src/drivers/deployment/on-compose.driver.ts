import { composeLabels } from '@orrery/deploy';
import { DockerError, docker } from '../docker/docker-cli.driver.ts';
import type { DeployedContainer, Platform } from './platform.ts';

const timeoutMs = 20_000;

/** Of `docker inspect`. */
interface Inspected {
  readonly Id: string;
  readonly RestartCount: number;
  readonly Config: { readonly Hostname: string; readonly Image: string; readonly Labels: Record<string, string> };
  readonly State: { readonly Status: string; readonly ExitCode: number; readonly FinishedAt: string };
}

/** `undefined` unless the user's Docker engine has containers of the deployment with this identity. */
export async function onCompose(identity: string): Promise<Platform | undefined> {
  const filter = `--filter=label=${composeLabels.deployment}=${identity}`;
  const list = async () => (await docker(['ps', '--all', '--quiet', filter], timeoutMs)).split('\n').filter(Boolean);
  const found = await list().catch((error: unknown) => (error instanceof DockerError ? [] : Promise.reject(error)));
  if (found.length === 0) return undefined;
  return {
    name: 'Compose',
    async containers() {
      const inspected: Inspected[] = JSON.parse(await docker(['inspect', ...(await list())], timeoutMs));
      return inspected.map(containerOf).sort((one, other) => nameOf(one).localeCompare(nameOf(other), 'en'));
    },
    reach: ({ id }, port) => docker(['port', id, `${port}/tcp`], timeoutMs),
    logCommand: ({ id }, { follow, tail }) => ['docker', 'logs', `--tail=${tail}`, `--follow=${follow}`, id],
    restart: async (containers) => void (await docker(['restart', ...containers.map(({ id }) => id)])),
  };
}

function nameOf({ replica, program }: DeployedContainer): string {
  return `${replica}/${program}`;
}

function containerOf({ Id, RestartCount, Config, State }: Inspected): DeployedContainer {
  const { Status, ExitCode, FinishedAt } = State;
  // A paused container is found out as a frozen one is.
  const state = Status === 'running' || Status === 'paused' ? 'running' : Status === 'restarting' ? Status : 'stopped';
  return {
    id: Id,
    replica: Config.Hostname,
    component: Config.Labels[composeLabels.component] ?? '',
    program: Config.Labels[composeLabels.program] ?? '',
    tag: Config.Image.replace(/^.*:/, ''),
    state,
    message: Status === 'running' ? '' : `its container is ${Status}`,
    isReady: Status === 'running',
    lastExitCode: ExitCode,
    crashedAt: RestartCount > 0 ? Date.parse(FinishedAt) : undefined,
  };
}

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { accessSync, constants, copyFileSync, existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Event, PersistentVolumeClaim, Pod, Service } from '@orrery/api/objects';
import { ApiUnreachableError, HttpApiClient, readKubeconfigFile } from '@orrery/client';
import { type ClusterLayout, clusterLayout } from '@orrery/cluster/basics';
import { readNodeOptions } from '@orrery/container-runtime';
import { errorMessage, orElse, SystemTimers } from '@orrery/runtime';
import { askAdmin } from '../../../channels/admin/admin-socket.driver.ts';
import { runtimeOptionsFile } from '../../../data-directory/initial-snapshot.ts';
import { chosenCluster } from '../../../data-directory/known-clusters.driver.ts';
import { readRecord } from '../../../data-directory/record-file.driver.ts';
import { forwardedResult } from '../../../drivers/docker/forward-command.driver.ts';
import { ownProgram } from '../../../host/own-package.ts';
import type { Terminal } from '../../../terminal/terminal.ts';
import { upAsStep } from '../../up/up-command.driver.ts';
import { judgePod, type PodStep } from './judge-pod.ts';
import { storeProbeImage } from './probe-image.driver.ts';
import { probeClaim, probeKey, probePod, probeService } from './probe-objects.ts';
import { ProbeError, probeSteps } from './probe-steps.ts';

const pollIntervalMs = 200;

const ignore = (): void => undefined;
/** What `up` prints is about a cluster that nobody is to use. */
const silent: Terminal = {
  paint: (_, text) => text,
  isInteractive: false,
  result: ignore,
  print: ignore,
  note: ignore,
  warn: ignore,
  progress: ignore,
  progressLine: ignore,
};

/** The probe's temporary cluster. It is ephemeral, so it also removes itself if this process is killed. */
export class ProbeCluster {
  readonly layout: ClusterLayout;
  private api: HttpApiClient | undefined;

  /** It is stored on the file system that holds, or would hold, the data directory `userData`. */
  constructor(private readonly userData: string) {
    this.layout = clusterLayout(join(placeFor(userData), `.orrery-probe-${randomBytes(3).toString('hex')}`));
  }

  /** Starts the cluster, with `driverImage` in Docker, and creates the pod. */
  async start(driverImage?: string): Promise<void> {
    const { root, archives, kubeconfig } = this.layout;
    // Nothing of the probe's image may stay in the user's cache.
    process.env.XDG_CACHE_HOME = join(root, 'cache');
    const given = {
      ephemeral: true,
      detach: true,
      owner: `${process.pid}`,
      containers: 'runc',
      bus: 'memory',
      'cloud-provider': 'none',
      without: 'dashboard,recorder,log-collector,ingress-controller',
      timeout: `${probeSteps.cluster.timeoutMs}ms`,
    };
    const driver = driverImage !== undefined && { driver: 'docker', 'driver-image': driverImage };
    await upAsStep({ ...given, ...driver, data: root }, silent);
    if (driver) {
      await forwardedResult(chosenCluster({ data: root }), { name: 'store-probe-image' }, silent);
    } else {
      await this.adoptRuntimeOptions();
      await storeProbeImage(archives);
    }
    this.api = new HttpApiClient(readKubeconfigFile(kubeconfig), new SystemTimers(), { environment: {} });
    const { spec } = await this.api.create(Service, probeService);
    await this.api.create(PersistentVolumeClaim, probeClaim);
    await this.api.create(Pod, probePod(spec.clusterIP ?? ''));
  }

  /** Resolves when the pod has passed the step. Throws `ProbeError`, or the signal's reason. */
  async pass(step: PodStep, signal: AbortSignal): Promise<void> {
    const { timeoutMs } = probeSteps[step];
    const deadline = performance.now() + timeoutMs;
    for (; ; await sleep(pollIntervalMs, undefined, { signal })) {
      const [pod, events] = await Promise.all([
        this.api?.get(Pod, probeKey),
        this.api?.list(Event, { fieldSelector: `type=Warning,involvedObject.name=${probeKey.name}` }),
      ]).catch(explainingExit);
      if (!pod) throw new ProbeError('the pod is gone');
      const verdict = judgePod(step, pod, events?.items ?? []);
      if (verdict.state === 'passed') return;
      if (verdict.state === 'failed') throw new ProbeError(verdict.detail);
      if (performance.now() > deadline)
        throw new ProbeError(`timed out after ${timeoutMs / 1000} s: ${verdict.detail}`);
    }
  }

  /** In another process, because a removal that hangs would block this one's timers. Throws `ProbeError`. */
  async remove(): Promise<void> {
    this.api?.close();
    const { root } = this.layout;
    if (!existsSync(root)) return;
    const { timeoutMs } = probeSteps.removal;
    // Detached, so that a second Ctrl-C does not reach it.
    const child = spawn(process.execPath, [ownProgram, 'down', '--data', root], {
      stdio: ['ignore', 'ignore', 'pipe'],
      detached: true,
      timeout: timeoutMs,
      killSignal: 'SIGKILL',
    });
    const [errors] = await Promise.all([text(child.stderr), once(child, 'exit')]);
    const problem = child.killed ? `timed out after ${timeoutMs / 1000} s` : errors.trim();
    if (existsSync(root)) throw new ProbeError(`${root} is left: ${problem}`);
  }

  /** They may choose another OCI runtime. An ephemeral cluster starts only in an empty directory, so they need a restart. */
  private async adoptRuntimeOptions(): Promise<void> {
    const [source, { root, adminSocket }] = [join(this.userData, runtimeOptionsFile), this.layout];
    if (!existsSync(source)) return;
    await readNodeOptions(source).catch((error: unknown) => {
      throw new ProbeError(errorMessage(error), `correct ${source}`);
    });
    copyFileSync(source, join(root, runtimeOptionsFile));
    for (const verb of ['stop', 'start'] as const)
      await askAdmin(adminSocket, [verb, 'container-runtime-node-1'], probeSteps.cluster.timeoutMs);
  }
}

/** The step's own fix would mislead. */
function explainingExit(error: unknown): never {
  if (!(error instanceof ApiUnreachableError)) throw error;
  throw new ProbeError(`the cluster has stopped responding: ${error.message}`, probeSteps.cluster.fix);
}

/** The nearest directory that exists. It is not another cluster's, unless only that one is writable on its file system. */
function placeFor(userData: string): string {
  const parent = dirname(userData);
  if (!existsSync(userData)) return placeFor(parent);
  const isTaken = readRecord(userData).resolved !== undefined;
  return isTaken && statSync(parent).dev === statSync(userData).dev && isWritable(parent) ? parent : userData;
}

function isWritable(directory: string): boolean {
  return orElse(() => accessSync(directory, constants.W_OK) === undefined, false);
}

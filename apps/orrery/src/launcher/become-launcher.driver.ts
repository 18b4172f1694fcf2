import { dirname, join } from 'node:path';
import {
  CrashScope,
  clusterLayout,
  heapEnvironment,
  type LauncherParts,
  ProcessRecords,
  type ServicePlan,
  sharedProcessName,
} from '@orrery/cluster';
import {
  createLogger,
  FileDisk,
  type HelperProcesses,
  MemoryDisk,
  rootlessHost,
  systemHost,
  systemProcesses,
} from '@orrery/runtime';
import { FolderLock } from '../data-directory/folder-lock.driver.ts';
import { keepPrivate } from '../data-directory/folder-owner.driver.ts';
import { checkFormat } from '../data-directory/stored-spec.driver.ts';
import { installationFor, ownInstallation } from './instance-builds.ts';
import { tellParent } from './launcher-messages.ts';

/** Short buffers share a piece of memory of so many bytes. Node's 8 KiB are full after two objects of the API, and a new piece costs more than filling it. */
const bufferPoolBytes = 64 * 1024;

export type LauncherProcess = Awaited<ReturnType<typeof becomeLauncher>>;

/** Takes a data folder for this process. `wasLeft`: its last launcher ended without `orrery down`. `isShared`: that launcher still runs. */
export async function becomeLauncher(root: string, helper: HelperProcesses | undefined, isShared = false) {
  Buffer.poolSize = bufferPoolBytes;
  const layout = clusterLayout(root);
  const disk = new FileDisk(root);
  checkFormat(root);
  // The process IDs of a rootless cluster mean nothing on the host. Its supervisor has the records and the lock.
  const isSupervised = rootlessHost() !== undefined;
  const records = isSupervised ? new ProcessRecords(new MemoryDisk()) : ProcessRecords.of(root);
  if (isShared) await records.earlierUnits();
  const lock = isSupervised
    ? undefined
    : await FolderLock.acquire(root, 'launcher', [process.ppid, records.processOf('launcher')]);
  const logger = createLogger({ level: 'info', file: layout.logFile('orrery') });
  helper?.reportTo(logger);
  const processes = helper ?? systemProcesses;
  const host = systemHost({ dataFolder: root, logger, processes });
  CrashScope.catchErrors(logger);
  const startedAt = host.clock.now();
  lock?.watch(() => {
    const warning = 'the data directory was moved or deleted, so the cluster stops';
    logger.error(warning, { directory: root });
    tellParent({ warning });
    // A graceful stop would write to the old path, which may be another cluster's by now.
    records.killNoted();
    process.exit(1);
  });
  // `orrery down` removes this file.
  const wasLeft = !isShared && !isSupervised && (await disk.readFile('run/processes.json')) !== undefined;
  if (!isShared) await records.endLeftovers();
  await keepPrivate(root);
  if (!isShared) await records.note('launcher', process.pid);
  /** `last` runs when other commands no longer take this process for the launcher. */
  const exit = async (last?: () => Promise<void>): Promise<void> => {
    await records.note('launcher', undefined).catch((error: unknown) => logger.warn('exit not recorded', { error }));
    if (last) {
      lock?.release();
      await last();
    }
    await helper?.stop();
    process.exit(0);
  };
  const parts = { layout, host, childProcesses: processes, records, processId: process.pid, serviceCommand };
  return { parts, disk, lock, startedAt, wasLeft, exit };
}

/** A user's service keeps Node's defaults: its needs are unknown. */
function serviceCommand(plan: ServicePlan | typeof sharedProcessName): ReturnType<LauncherParts['serviceCommand']> {
  const installation = plan === sharedProcessName ? ownInstallation : installationFor(plan.unit);
  const { node: program, program: bundle } = installation;
  const envOf = (service: string) => heapEnvironment(service, process.env as Record<string, string>);
  if (plan === sharedProcessName) return { program, args: [bundle, 'run-simulated-nodes'], env: envOf(plan) };
  const { service, definition } = plan;
  if (definition && 'file' in definition) return { program, args: [bundle, 'run-service', definition.file] };
  if (installation.isServed)
    return {
      program,
      args: ['--enable-source-maps', bundle],
      env: { ...envOf(service), NODE_DISABLE_COMPILE_CACHE: '1' },
    };
  return {
    program,
    args: [join(dirname(bundle), `${service}.js`)],
    env: envOf(service),
    awaitsStart: installation === ownInstallation,
  };
}

import type { ClusterLauncher, UnitStatus } from '@orrery/cluster';
import {
  errorMessage,
  type Milliseconds,
  sleepOrStop,
  type Timers,
  unlessAborted,
  withDeadline,
} from '@orrery/runtime';
import { type Build, buildText, ownBuild } from '../host/own-build.ts';
import { ownProgram } from '../host/own-package.ts';

/** An installed package on this host. */
export interface Installation {
  /** The paths of Node, and of the package's `ownProgram`. */
  readonly node: string;
  readonly program: string;
  readonly build: Build;
  /** `program` is one service's bundle from `nx serve`: it has a source map, and is too short-lived for a compile cache. */
  readonly isServed?: boolean;
}

/** The launcher's verb `replace`. */
export interface Replacement extends Installation {
  readonly instance: string;
  /** For the instance to be healthy. */
  readonly timeoutMs: Milliseconds;
}

type Unit = ReturnType<ClusterLauncher['unit']>;

const lookInterval: Milliseconds = 100;

export const ownInstallation: Installation = { node: process.execPath, program: ownProgram, build: ownBuild };

/** Of the instances with a process of their own. It is state of the launcher's process, so an upgrade or a restart undoes all replacements. */
const installations = new Map<string, Installation>();

/** For each start of an instance's process. */
export function installationFor(instance: string): Installation {
  return installations.getOrInsert(instance, ownInstallation);
}

/** `undefined` for an instance without a process of its own. */
export function currentInstallation(instance: string): Installation | undefined {
  return installations.get(instance);
}

/** Restarts one instance with another build. One that does not become healthy gets its former build back. */
export async function replaceInstance(
  launcher: ClusterLauncher,
  timers: Timers,
  { instance, timeoutMs, ...wanted }: Replacement,
): Promise<void> {
  const [unit, former] = [launcher.unit(instance), installations.get(instance)];
  if (!former)
    throw new Error(`${instance} is not a service in a process of its own; --processes gives each service one`);
  const isOwn = wanted.program === ownProgram && buildText(wanted.build) === buildText(ownBuild);
  try {
    await withDeadline(timers, timeoutMs, (signal) =>
      restartUntilHealthy(unit, isOwn ? ownInstallation : wanted, timers, signal),
    );
  } catch (cause) {
    await restartWith(unit, former);
    throw new Error(
      `${instance} runs its former build again, because the new one did not become healthy: ${errorMessage(cause)}`,
      { cause },
    );
  }
}

/** Rejects as soon as `signal` aborts, or the new process exits during its start. */
export async function restartUntilHealthy(
  unit: Unit,
  installation: Installation,
  timers: Timers,
  signal: AbortSignal,
): Promise<void> {
  signal.throwIfAborted();
  await unlessAborted(restartWith(unit, installation, signal), signal);
  while (!(await unlessAborted(unit.status(), signal)).healthy) await sleepOrStop(timers, lookInterval, signal);
}

/** Leaves the instance stopped if `signal` has aborted by then. */
async function restartWith(unit: Unit, installation: Installation, signal?: AbortSignal): Promise<void> {
  await unit.stop();
  signal?.throwIfAborted();
  installations.set(unit.instance, installation);
  await unit.start();
}

export function withReplacement(unit: UnitStatus): UnitStatus {
  const installation = installations.get(unit.instance) ?? ownInstallation;
  return installation === ownInstallation ? unit : { ...unit, version: `${buildText(installation.build)}, replaced` };
}

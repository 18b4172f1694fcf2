import type { ServiceName } from '../cluster-plan/service-plan.ts';
import type { sharedProcessName } from './shared-process-messages.ts';

type Environment = Readonly<Record<string, string>>;

/** V8 would let each process grow two semi-spaces of 64 MiB. */
const smallSemiSpaceMiB = 2;
/** For processes with many requests in flight, whose objects would otherwise survive into the old generation. */
const semiSpacesMiB: Partial<Record<ServiceName | typeof sharedProcessName, number>> = {
  apiserver: 16,
  'simulated-nodes': 16,
  storage: 8,
  'controller-manager': 8,
  scheduler: 8,
  recorder: 8,
  'ingress-controller': 8,
};

/**
 * V8 rejects the code cache of Node's own modules under other flags, which makes a start slower. The heap is configured before this runs, so the flag can
 * return to its default.
 */
const resetFlag =
  "--import=data:text/javascript,import{setFlagsFromString}from'node:v8';setFlagsFromString('--max-semi-space-size=0')";

/** The variables that keep the process of a built-in service small. Without a limit, glibc holds on to the freed memory of each thread. */
export function heapVariables(service: string): { readonly NODE_OPTIONS: string; readonly MALLOC_ARENA_MAX: string } {
  const size = semiSpacesMiB[service as ServiceName] ?? smallSemiSpaceMiB;
  return { NODE_OPTIONS: `--max-semi-space-size=${size}`, MALLOC_ARENA_MAX: '2' };
}

/** The launcher's environment with `heapVariables`, except for what the user has set. */
export function heapEnvironment(service: string, inherited: Environment): Environment {
  const { NODE_OPTIONS, MALLOC_ARENA_MAX } = heapVariables(service);
  const options = inherited.NODE_OPTIONS ?? '';
  return {
    ...(!inherited.GLIBC_TUNABLES?.includes('arena_max') && { MALLOC_ARENA_MAX }),
    ...inherited,
    ...(!/semi[-_]space[-_]size/.test(options) && { NODE_OPTIONS: `${NODE_OPTIONS} ${resetFlag} ${options}`.trim() }),
  };
}

/**
 * For a launcher of separate processes, which inherit it. Each frees a code cache of several megabytes at its start. glibc would then raise its mmap
 * threshold to that size, and keep all smaller blocks once they are freed. This pins the threshold at its initial value, unless the user has set it.
 */
export function withFixedMmapThreshold(inherited: Environment): Environment {
  if (inherited.GLIBC_TUNABLES?.includes('mmap_threshold')) return inherited;
  return { MALLOC_MMAP_THRESHOLD_: String(128 * 1024), ...inherited };
}

import { setFlagsFromString } from 'node:v8';

/**
 * For a process whose heap grows with the cluster. V8 would mark all of it for each 64 MB of new buffers, so that a pod would cost more the more pods there
 * are. Call it when `useCompilerTiers` may be called; it also leaves other versions of V8 alone.
 */
export function collectByHeapGrowth(): void {
  if (!/^14\./.test(process.versions.v8)) return;
  setFlagsFromString('--external-memory-accounted-in-global-limit');
  setFlagsFromString('--heap-growing-percent=50');
}

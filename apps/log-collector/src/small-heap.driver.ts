import { setFlagsFromString } from 'node:v8';

/** For a process of its own. Under a steady stream of short-lived records, V8's defaults would let it grow to over 200 MB. */
export function keepHeapSmall(): void {
  setFlagsFromString('--semi-space-growth-factor=1');
  setFlagsFromString('--heap-growing-percent=50');
}

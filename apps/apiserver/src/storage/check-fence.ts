import { FencedWriteError } from './storage-errors.ts';

/** After a transaction has failed, with the value that it has read at the fence's key. */
export function checkFence(fence: { readonly value: Uint8Array } | undefined, found: Uint8Array | undefined): void {
  if (fence && (found === undefined || Buffer.compare(found, fence.value) !== 0)) throw new FencedWriteError();
}

import type { Milliseconds } from '@orrery/runtime';

/** What a node or container has used in the `window` before `at`. */
export interface Usage {
  readonly at: Milliseconds;
  readonly window: Milliseconds;
  readonly nanoCores: number;
  readonly memoryBytes: number;
}

/** Of one node, by `nodeKey` and `containerKey`. */
export type Usages = ReadonlyMap<string, Usage>;

export const nodeKey = '';

export function containerKey(namespace = '', pod = '', container = ''): string {
  return `${namespace}/${pod}/${container}`;
}

/** The page of a kubelet's status response that has the entries of its `Usages` as JSON. */
export const usagePagePath = '/stats/usage';

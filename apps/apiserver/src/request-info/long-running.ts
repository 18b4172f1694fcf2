import { controlGroup } from '@orrery/api/simulation';
import type { RequestInfo } from './request-info.ts';

const longRunningVerbs = new Set(['watch', 'proxy']);
const longRunningSubresources = new Set(['attach', 'exec', 'proxy', 'log', 'portforward']);

/** Does the request last until somebody ends it? */
export function isLongRunning(target: RequestInfo): boolean {
  if (target.kind === 'path') return false;
  return (
    target.group === controlGroup ||
    longRunningVerbs.has(target.verb) ||
    longRunningSubresources.has(target.subresource)
  );
}

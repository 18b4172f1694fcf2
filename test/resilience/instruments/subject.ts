import type { Operation } from '@orrery/history';
import type { Action, Step } from './steps.ts';

/** Sends JSON to an API server, and rejects unless the status is 2xx. */
// biome-ignore lint/suspicious/noExplicitAny: responses of any kind
export type Api = (method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, body?: object) => Promise<any>;

export const controlPath = '/apis/control.orrery.dev/v1';

/** A cluster under the model test. */
export interface Subject {
  /** Its clock cannot be paused, and is never the real one. */
  readonly isVirtual: boolean;
  readonly generation: number;
  readonly api: Api;
  /** Grows with the time that passes by itself, outside of advances. */
  elapsed(): number;
  /** All actions but those that are plain requests. */
  perform(action: Action, timeout: string): Promise<unknown>;
  /** Runs `work`, and kills every process at the step's moment, or else when the work has ended. */
  killDuring(step: Step, work: () => Promise<void>): Promise<void>;
  /** Returns the function that makes room again. */
  fillDisk(choice: number): Promise<() => unknown>;
  /** Starts the cluster if it does not run. */
  ensureUp(): Promise<void>;
  /** The unhealthy services, and the number of kubelets. */
  health(): Promise<{ problems: string[]; kubelets: number }>;
  /** Calls `read` with the API of the past. */
  at<T>(when: number | string, read: (api: Api) => Promise<T>): Promise<T>;
  operations(): Promise<Operation[]>;
  /** Repeats `check` until it resolves, and rejects with its last error after a while. */
  retry<T>(check: () => Promise<T>): Promise<T>;
  close(): Promise<void>;
}

export function parsed(status: number, text: string): unknown {
  if (status >= 300) throw new Error(`${status}: ${text}`);
  return JSON.parse(text);
}

export function contentTypeOf(method: string): string {
  return method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
}

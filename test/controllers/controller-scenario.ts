import { Pod } from '@orrery/api';
import type { ApiClient } from '@orrery/client';
import type { TestCluster, TestClusterOptions } from '@orrery/testing';

/** A piece of work for one controller. The other controllers run beside it. */
export interface ControllerScenario {
  /** Default: a control plane without nodes. */
  readonly cluster?: TestClusterOptions;
  /** Makes the objects that ask for work. */
  given(api: ApiClient, cluster: TestCluster): Promise<unknown>;
  /** How long the controller lives, if no write of its kills it. Longer than any delay after which it acts. Default 200 ms. */
  readonly lifetime?: string;
  /** What has to be there in the end, as a value and what it has to match. */
  outcome(api: ApiClient): Promise<readonly [actual: unknown, expected: unknown]>;
}

export const key = { namespace: 'default', name: 'hello' };
export const labels = { app: 'hello' };
export const spec = { containers: [{ name: 'web', image: 'hello:1' }] };

/** A pod that runs as far as the API knows. */
export async function runningPod(api: ApiClient, more: object = {}): Promise<Pod> {
  const pod = await api.create(Pod, { metadata: { ...key, labels }, spec: { ...spec, ...more } });
  const conditions = [{ type: 'Ready', status: 'True' }];
  return api.updateStatus(Pod, { ...pod, status: { phase: 'Running', podIP: '10.244.0.9', conditions } });
}

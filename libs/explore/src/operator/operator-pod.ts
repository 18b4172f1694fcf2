import { ApiError, Pod } from '@orrery/api/objects';
import type { InterceptedRequest } from '@orrery/apiserver';
import type { ApiClient } from '@orrery/client';
import { familyVariable, type Milliseconds, type Timers, unlessAborted } from '@orrery/runtime';
import type { ImageMapping, SupervisedContainer } from '@orrery/service';
import { type DeployedOperator, isPodOf } from '../scenario/scenario.ts';
import { inheritedEnv } from './inherited-env.ts';

/** A little more than that for which a kubelet reuses a Secret. */
const secretCacheAge: Milliseconds = 1050;

/** The pod of the operator's Deployment in one cluster. Its container runs on while the trial starts and kills the binary in it. */
export class OperatorPod {
  readonly mapping: ImageMapping;
  /** How often the operator has written a Secret that may hold its certificate. */
  rotations = 0;
  private current: SupervisedContainer | undefined;
  private changed = Promise.withResolvers<void>();

  /** `directory` marks the operator's processes, and is visible to them. */
  constructor(
    readonly deployed: DeployedOperator,
    directory: string,
    hostEnv: NodeJS.ProcessEnv,
  ) {
    const env = { ...deployed.mapping.env, [familyVariable]: directory };
    this.mapping = {
      ...deployed.mapping,
      env,
      inheritedEnv: inheritedEnv(hostEnv),
      supervise: (container) => this.take(container),
    };
  }

  get isRunning(): boolean {
    return this.current?.stopped.aborted === false;
  }

  /** Waits until it runs. Rejects when `signal` aborts. */
  async container(signal: AbortSignal): Promise<SupervisedContainer> {
    while (!this.current || !this.isRunning) await unlessAborted(this.changed.promise, signal);
    return this.current;
  }

  /** The kubelet updates a Secret's volume only each minute, or when the pod's annotations change. */
  async afterWrite({ target, request }: InterceptedRequest, api: ApiClient, timers: Timers): Promise<void> {
    const { resource, namespace, name } = target;
    const { deployed, current } = this;
    if (resource !== 'secrets' || namespace !== deployed.namespace || !current) return;
    const isWritten = (secret: string) => (name === '' ? Buffer.from(request.body).includes(secret) : name === secret);
    if (!deployed.servingSecrets.some(isWritten)) return;
    this.rotations += 1;
    await timers.sleep(secretCacheAge);
    const key = { namespace, name: current.pod };
    const annotations = { 'orrery.dev/volumes-refreshed': (await api.get(Pod, key))?.metadata.resourceVersion };
    // Through the status, which the operator's own pod webhooks do not intercept.
    await api
      .patch(Pod, key, { type: 'merge', body: { metadata: { annotations } } }, { subresource: 'status' })
      .catch((error: unknown) => {
        if (!(error instanceof ApiError)) throw error;
      });
  }

  /** An operator may copy its own image into other pods. */
  private take(container: SupervisedContainer): void {
    if (!isPodOf(this.deployed, container.pod)) return;
    this.current = container;
    this.changed.resolve();
    this.changed = Promise.withResolvers();
  }
}

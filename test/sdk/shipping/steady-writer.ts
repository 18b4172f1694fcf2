import { setTimeout as sleep } from 'node:timers/promises';
import { type ApiObject, resourceType } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';

interface Plan extends ApiObject {
  spec: { image: string; replicas?: number; copies?: number };
}

export const planIn = (version: string) =>
  resourceType<Plan>('example.org', version, 'backupplans', { kind: 'BackupPlan', namespaced: true });
export const BackupPlan = planIn('v1');

const namesMax = 7;
const pause = 100;

/** Creates, changes and deletes a few BackupPlans until it is stopped. `old` it creates once, and leaves alone. */
export class SteadyWriter {
  acknowledged = 0;
  private running: Promise<void> | undefined;
  private isStopped = false;
  private count = 0;
  private readonly api: ApiClient;

  constructor(api: ApiClient) {
    this.api = api;
  }

  start(): void {
    this.isStopped = false;
    this.running = this.run();
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.running;
  }

  private async run(): Promise<void> {
    for (; !this.isStopped; this.count++) {
      // The CRD is missing before the installation and after the removal.
      await this.write().then(
        () => (this.acknowledged += 1),
        () => undefined,
      );
      await sleep(pause);
    }
  }

  private async write(): Promise<unknown> {
    const key = { namespace: 'default', name: this.acknowledged === 0 ? 'old' : `plan-${this.count % namesMax}` };
    if (this.count % 10 === 9 && this.acknowledged > 0) return this.api.delete(BackupPlan, key);
    const body = { spec: { image: `tar:${this.count}`, replicas: 0 } };
    return this.api.patch(BackupPlan, key, { type: 'apply', body, force: true }, { fieldManager: 'writer' });
  }
}

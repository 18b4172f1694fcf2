import type { HttpResponse } from '@orrery/api/simulation';
import type { SandboxRecord } from '../cri-service/records.ts';
import type { SimulatedContainer } from './simulated-container.ts';
import { hostnameOf } from './simulated-files.ts';
import type { SimulatedPod } from './simulated-network.ts';

/** How the containers that run in a sandbox look from the network. */
export class SandboxOnNetwork implements SimulatedPod {
  constructor(
    private readonly sandbox: SandboxRecord,
    private readonly runningIn: (sandboxId: string) => readonly SimulatedContainer[],
  ) {}

  get hostname(): string {
    return hostnameOf(this.sandbox);
  }

  get uid(): string | undefined {
    return this.sandbox.config.metadata?.uid;
  }

  answers(): boolean {
    const { running } = this;
    return running.length > 0 && running.every(({ answers }) => answers);
  }

  hasOneProcess(): boolean {
    return this.running.length === 1;
  }

  get httpRules(): readonly HttpResponse[] {
    return this.running.flatMap(({ script }) => script.http);
  }

  protected get running(): readonly SimulatedContainer[] {
    return this.runningIn(this.sandbox.id);
  }
}

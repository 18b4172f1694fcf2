import { SandboxOnNetwork } from '../simulated/sandbox-on-network.ts';
import type { SimulatedContainer } from '../simulated/simulated-container.ts';
import type { LocalSandbox } from './local-sandbox.ts';

/** How simulated pods see a pod that runs a local binary. */
export class LocalSandboxOnNetwork extends SandboxOnNetwork {
  constructor(
    private readonly local: LocalSandbox,
    runningIn: (sandboxId: string) => readonly SimulatedContainer[],
  ) {
    super(local.record, runningIn);
  }

  get dial(): LocalSandbox['dial'] {
    return this.local.dial;
  }

  override answers(): boolean {
    return this.running.length > 0 ? super.answers() : this.local.running.length > 0;
  }
}

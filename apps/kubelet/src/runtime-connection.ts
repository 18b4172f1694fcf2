import type { Cri } from '@orrery/cri';
import { errorMessage } from '@orrery/runtime';
import type { Manager } from '@orrery/service';
import type { KubeletConfig } from './kubelet-config.ts';
import { withNodeSecurity } from './resources/node-security.ts';
import { withOperationCounters } from './stats/runtime-operations.ts';

/** The kubelet's CRI connection. */
export class RuntimeConnection {
  /** Why the runtime has not responded yet. */
  problem: string | undefined;

  constructor(
    private readonly config: KubeletConfig,
    private readonly manager: Manager,
  ) {}

  /** Closed when the kubelet stops. */
  open(): Promise<Cri> {
    const { config, manager } = this;
    return manager.startup.open(
      async () =>
        withNodeSecurity(
          withOperationCounters(await config.cri.connect(), manager.metrics, manager.cluster.host.clock),
          config,
        ),
      (connection) => connection.close(),
    );
  }

  /** Waits for a runtime that is not there yet: the services of a node start in any order. */
  async version(cri: Cri): Promise<{ name: string; version: string }> {
    const { cluster, startup } = this.manager;
    // Grows slowly, so that a runtime that is there is noticed soon: a tenth of the time that it took.
    for (let delay = 10; ; delay = Math.min(delay * 1.1, 500)) {
      try {
        const { runtimeName, runtimeVersion } = await cri.version({ version: '0.1.0' });
        this.problem = undefined;
        return { name: runtimeName, version: runtimeVersion };
      } catch (error) {
        this.problem = `the container runtime does not answer: ${errorMessage(error)}`;
        cluster.host.logger.debug('runtime not reached', { error });
        await cluster.host.timers.sleep(delay, startup.signal);
      }
    }
  }
}

import type { Duplex } from 'node:stream';
import type { SandboxRecord } from '../cri-service/records.ts';
import type { PortIo } from '../cri-service/runtime-driver.ts';
import type { AttachedPod } from '../local-network/local-network.ts';
import { joinPort } from '../streaming/join-port.ts';
import type { LocalContainer } from './local-container.ts';

/** A pod with a container that runs, or last ran, a local binary. */
export class LocalSandbox {
  /** The newest of each name. */
  readonly containers = new Map<string, LocalContainer>();
  readonly ips: readonly string[];

  constructor(
    readonly record: SandboxRecord,
    readonly network: AttachedPod,
  ) {
    this.ips = record.ips;
  }

  get namespace(): string {
    return this.record.config.metadata?.namespace ?? '';
  }

  get running(): LocalContainer[] {
    return [...this.containers.values()].filter(({ isRunning }) => isRunning);
  }

  readonly dial = (port: number, signal?: AbortSignal, to: 'podIp' | 'loopback' = 'podIp'): Promise<Duplex> =>
    this.network.connect(port, to, signal);

  async portForward(port: number, io: PortIo, signal?: AbortSignal): Promise<void> {
    await joinPort(await this.network.connect(port, 'loopback', signal), io, signal);
  }
}

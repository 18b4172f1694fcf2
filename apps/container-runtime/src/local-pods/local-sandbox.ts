import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { SandboxRecord } from '../cri-service/records.ts';
import type { PortIo } from '../cri-service/runtime-driver.ts';
import type { AttachedPod } from '../local-network/local-network.ts';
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
    const socket = await this.network.connect(port, 'loopback', signal);
    const close = () => void socket.destroy();
    signal?.addEventListener('abort', close);
    try {
      // A failure of the socket also ends the loop below.
      pipeline(io.incoming, socket).catch(() => undefined);
      for await (const chunk of socket) await io.outgoing(chunk);
    } catch (error) {
      if (!signal?.aborted) throw error;
    } finally {
      signal?.removeEventListener('abort', close);
      close();
    }
  }
}

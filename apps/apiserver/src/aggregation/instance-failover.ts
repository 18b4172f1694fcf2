import { hostAndPort } from '@orrery/api';
import type { Milliseconds, Timer, Timers } from '@orrery/runtime';
import type { PortState } from '@orrery/service';
import type { Authority } from '../webhooks/service-resolver.ts';

/** After so long without a response, and again after each probe, the instance's process is probed. */
const probeAfter: Milliseconds = 500;
/** With more, all are forgotten: most have been replaced by then. */
const silentMax = 64;

/** `abandoned` aborts when another instance gets the request. */
export type Send<T> = (instance: Authority, abandoned?: AbortSignal) => Promise<T>;

/** Sends a read to the first instance of a service that responds. It probes only while there are requests. */
export class InstanceFailover {
  /** Those whose last probe failed. They are tried last. */
  private readonly silent = new Set<string>();
  private readonly probes = new Map<string, Promise<boolean>>();

  constructor(
    private readonly timers: Timers,
    private readonly probe: (host: string, port: number) => Promise<PortState>,
  ) {}

  /** `instances`: at least one, the preferred one first. Throws the last failure. */
  send<T>(instances: readonly Authority[], send: Send<T>): Promise<T> {
    const silent = instances.filter((instance) => this.silent.has(idOf(instance)));
    for (const instance of silent) void this.responds(instance);
    return this.sendInTurn([...instances.filter((instance) => !silent.includes(instance)), ...silent], send);
  }

  private async sendInTurn<T>(instances: readonly Authority[], send: Send<T>): Promise<T> {
    const [first, ...others] = instances as readonly [Authority, ...Authority[]];
    if (others.length === 0) return send(first);
    return this.sendUnlessStalled(first, others, send).catch(() => this.send(others, send));
  }

  /** Rejects once `instance` is stalled and one of `others` is not. Where all are slow, the request stays. */
  private sendUnlessStalled<T>(instance: Authority, others: readonly Authority[], send: Send<T>): Promise<T> {
    const abandon = new AbortController();
    let timer: Timer | undefined;
    return new Promise<T>((resolve, reject) => {
      const judge = async (): Promise<void> => {
        const hadAlternative = this.anyResponds(others);
        // Probed twice: the others may have stalled in the meantime.
        const isStalled =
          !(await this.responds(instance)) && (await hadAlternative) && (await this.anyResponds(others));
        if (timer === undefined) return;
        if (isStalled) abandon.abort(new Error(`${idOf(instance)} does not respond`));
        else timer = this.timers.after(probeAfter, () => void judge());
      };
      abandon.signal.addEventListener('abort', () => reject(abandon.signal.reason));
      timer = this.timers.after(probeAfter, () => void judge());
      send(instance, abandon.signal).then(resolve, reject);
    }).finally(() => {
      timer?.cancel();
      timer = undefined;
    });
  }

  private anyResponds(instances: readonly Authority[]): Promise<boolean> {
    return new Promise((resolve) => {
      const probes = instances.map(async (instance) => (await this.responds(instance)) && resolve(true));
      void Promise.all(probes).then(() => resolve(false));
    });
  }

  /** Concurrent requests share a probe. */
  private responds(instance: Authority): Promise<boolean> {
    const id = idOf(instance);
    const probe =
      this.probes.get(id) ??
      this.probe(instance.host, instance.port).then((state) => {
        this.probes.delete(id);
        // A closed port fails requests at once, and a restarted instance has another.
        if (state === 'open' || state === 'closed') this.silent.delete(id);
        else this.remember(id);
        return state === 'open';
      });
    this.probes.set(id, probe);
    return probe;
  }

  private remember(id: string): void {
    if (this.silent.size >= silentMax) this.silent.clear();
    this.silent.add(id);
  }
}

function idOf({ host, port }: Authority): string {
  return hostAndPort(host, port);
}

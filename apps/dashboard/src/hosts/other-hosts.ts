import { isUnanswered, NoResponderError, type RequestOptions } from '@orrery/bus';
import { dashboardv1, encodeMessage } from '@orrery/proto';
import type { Milliseconds } from '@orrery/runtime';
import type { ServiceContext } from '@orrery/service';
import { hostsSubject } from './hosts-subject.ts';

const refreshInterval: Milliseconds = 5_000;

/** The instances on the cluster's other hosts, which this host's launcher reaches. */
export class OtherHosts {
  /** As of the last `refresh`. */
  units: readonly dashboardv1.HostedUnit[] = [];
  private refreshedAt = Number.NEGATIVE_INFINITY;
  private refreshing = Promise.resolve();

  constructor(private readonly context: ServiceContext) {}

  /** At most every few seconds. Without a response, the list stays. */
  refresh(): Promise<void> {
    const now = this.context.host.clock.monotonic();
    if (now - this.refreshedAt < refreshInterval) return this.refreshing;
    this.refreshedAt = now;
    this.refreshing = Array.fromAsync(this.relay({ to: undefined, request: undefined })).then(
      (chunks) => {
        this.units = dashboardv1.HostedUnits.decode(Buffer.concat(chunks)).units;
      },
      (error: unknown) => {
        if (!isUnanswered(error)) throw error;
      },
    );
    return this.refreshing;
  }

  /** As `Bus.request`, but the status and chaos subjects of other hosts' instances work too. */
  async request(subject: string, value: Uint8Array, options?: RequestOptions): Promise<Uint8Array> {
    const { bus, subjects } = this.context;
    for (const $case of ['status', 'chaos'] as const) {
      const to = this.units.find(({ service, instance }) => subjects[$case](service, instance) === subject);
      if (!to) continue;
      const chunks = await Array.fromAsync(this.relay({ to, request: { $case, value } }, options));
      const { data } = dashboardv1.RelayedResponse.decode(Buffer.concat(chunks));
      if (data === undefined) throw new NoResponderError(subject);
      return data;
    }
    return bus.request(subject, value, options);
  }

  /** `undefined` unless the node is another host. */
  search(node: string, value: Uint8Array, signal: AbortSignal): AsyncIterable<Uint8Array> | undefined {
    const to = this.units.find((one) => one.node === node);
    return to && this.relay({ to, request: { $case: 'search', value } }, { signal });
  }

  /** `undefined` unless the instance is on another host. */
  readLog(unit: string): Promise<Record<string, unknown>[]> | undefined {
    const to = this.units.find((one) => one.unit === unit);
    const lines = to && Array.fromAsync(this.relay({ to, request: { $case: 'log', value: true } }));
    return lines?.then((all) => all.map((line) => JSON.parse(Buffer.from(line).toString())));
  }

  private relay(request: dashboardv1.HostsRequest, options?: RequestOptions): AsyncIterable<Uint8Array> {
    const { bus, subjects, instance } = this.context;
    return bus.requestMany(hostsSubject(subjects, instance), encodeMessage(dashboardv1.HostsRequest, request), options);
  }
}

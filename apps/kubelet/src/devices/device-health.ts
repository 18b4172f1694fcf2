import { GrpcCode, GrpcError, type ServiceClient } from '@orrery/grpc/plugins';
import type { DeviceHealth, DRAResourceHealthDefinition } from '@orrery/proto/dra';
import { Backoff, type Host, type Milliseconds, sleepOrStop, type Timer } from '@orrery/runtime';

/** What a pod's status says of one device. */
export interface HealthReport {
  readonly health: string;
  readonly message?: string;
}

const healths: Partial<Record<DeviceHealth['health'], string>> = { HEALTHY: 'Healthy', UNHEALTHY: 'Unhealthy' };
/** How long a report counts, unless it has a timeout of its own. */
const timeoutDefault: Milliseconds = 30_000;
/** The longest delay that a timer takes. */
const timeoutMax: Milliseconds = 2 ** 31 - 1;
const reconnectBackoff = { initialMs: 1_000, maxMs: 30_000 };
/** The API rejects a pod status with a longer one. */
const messageBytesMax = 1024;

/** What one instance of a DRA driver streams about the health of its devices. A report ends with its timeout, or with the stream. */
export class DeviceHealthWatch {
  /** By `pool/device`. */
  private readonly reports = new Map<string, { readonly report: HealthReport; readonly expiry: Timer }>();

  constructor(
    private readonly host: Pick<Host, 'timers' | 'logger' | 'random'>,
    private readonly changed: () => void,
  ) {}

  of(pool: string, device: string): HealthReport | undefined {
    return this.reports.get(`${pool}/${device}`)?.report;
  }

  /** Resolves when `signal` aborts, or when the driver turns out not to have the service. */
  async watch(driver: string, client: ServiceClient<DRAResourceHealthDefinition>, signal: AbortSignal): Promise<void> {
    const backoff = new Backoff(reconnectBackoff, this.host.random);
    while (!signal.aborted) {
      try {
        for await (const { devices } of client.nodeWatchResources({})) {
          backoff.reset();
          this.record(devices);
        }
      } catch (error) {
        if (error instanceof GrpcError && error.code === GrpcCode.unimplemented) return;
        if (!signal.aborted) this.host.logger.debug('device health stream failed', { driver, error });
      } finally {
        this.forget([...this.reports.keys()]);
      }
      await sleepOrStop(this.host.timers, backoff.next(), signal);
    }
  }

  private record(devices: readonly DeviceHealth[]): void {
    let isChanged = false;
    for (const { device, health, message, healthCheckTimeoutSeconds } of devices) {
      const key = `${device?.poolName}/${device?.deviceName}`;
      const report = { health: healths[health] ?? 'Unknown', ...(message && { message: truncated(message) }) };
      const known = this.reports.get(key);
      known?.expiry.cancel();
      isChanged ||= known?.report.health !== report.health || known.report.message !== report.message;
      const timeout = Math.min(Number(healthCheckTimeoutSeconds) * 1000, timeoutMax);
      const expiry = this.host.timers.after(timeout > 0 ? timeout : timeoutDefault, () => this.forget([key]));
      this.reports.set(key, { report, expiry });
    }
    if (isChanged) this.changed();
  }

  private forget(keys: readonly string[]): void {
    for (const key of keys) {
      this.reports.get(key)?.expiry.cancel();
      this.reports.delete(key);
    }
    if (keys.length > 0) this.changed();
  }
}

function truncated(message: string): string {
  if (Buffer.byteLength(message) <= messageBytesMax) return message;
  const { read } = new TextEncoder().encodeInto(message, new Uint8Array(messageBytesMax - 3));
  return `${message.slice(0, read)}...`;
}

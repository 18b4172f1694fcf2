import { badRequest, EndpointSlice, notFound, Service } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import type { ServicePortName } from '@orrery/control';
import { dial, type Host, type Milliseconds } from '@orrery/runtime';
import { relayTcp } from './relays.driver.ts';
import { portNameOf, readyEndpoints } from './service-endpoints.ts';

const loopback = '127.0.0.1';
/** Further requests are rejected. */
const addressesMax = 256;
const connectTimeout: Milliseconds = 10_000;

/**
 * Free ports of the host's loopback that lead to Services. Each connection looks up the ready endpoints anew, so an address outlasts the pods
 * behind it, and also works for a headless Service.
 */
export class ServiceAddresses {
  /** By namespace, Service and port name. */
  private readonly hostPorts = new Map<string, Promise<number>>();

  constructor(
    private readonly api: ApiClient,
    private readonly host: Pick<Host, 'logger' | 'timers'>,
  ) {}

  /** `127.0.0.1:PORT`, which is the same for each request until the launcher exits. Throws `ApiError`. */
  async addressOf({ service: name, namespace, port }: ServicePortName): Promise<string> {
    if (name === '') throw badRequest('ServiceAddress needs spec.service');
    const key = { namespace: namespace || 'default', name };
    const service = await this.api.get(Service, key);
    if (!service) throw notFound(Service, `${key.namespace}/${name}`);
    return `${loopback}:${await this.hostPortOf(key.namespace, name, portNameOf(service, port))}`;
  }

  private hostPortOf(namespace: string, service: string, portName: string): Promise<number> {
    const key = `${namespace}/${service}:${portName}`;
    const known = this.hostPorts.get(key);
    if (known) return known;
    if (this.hostPorts.size >= addressesMax) throw badRequest(`a cluster has at most ${addressesMax} ServiceAddresses`);
    let turn = 0;
    const opened = relayTcp(loopback, 0, () =>
      this.connect(namespace, service, portName, turn++).catch((error: unknown) => {
        this.host.logger.warn('connection to a ServiceAddress failed', { service: key, error });
        throw error;
      }),
    );
    this.hostPorts.set(key, opened);
    opened.catch(() => this.hostPorts.delete(key));
    return opened;
  }

  private async connect(namespace: string, service: string, portName: string, turn: number) {
    const labelSelector = `kubernetes.io/service-name=${service}`;
    const endpoints = readyEndpoints(
      (await this.api.list(EndpointSlice, { namespace, labelSelector })).items,
      portName,
    );
    const endpoint = endpoints[turn % endpoints.length];
    if (!endpoint) throw new Error('the Service has no ready endpoint');
    const attempt = new AbortController();
    const timer = this.host.timers.after(connectTimeout, () => attempt.abort());
    return dial(endpoint.ip, endpoint.port, attempt.signal).finally(() => timer.cancel());
  }
}

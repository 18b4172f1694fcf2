import { EndpointSlice, Service } from '@orrery/api';
import { HttpApiClient } from '@orrery/client';
import { forEachBounded, SystemTimers } from '@orrery/runtime';
import type { OrreryCluster } from '../cluster/orrery-cluster.ts';

/** The single node, where the name server and all endpoints listen. */
export const nodeIp = '10.244.0.1';
export const targetPorts = [8080, 8081] as const;

export const clusterIpOf = (number: number): string => `10.97.${number >> 8}.${number & 255}`;
export const keyOf = (number: number) => ({ namespace: 'default', name: `s${String(number).padStart(5, '0')}` });

/** Services with the numbers 1 to `count`, each with one endpoint. */
export class NumberedServices implements Disposable {
  readonly api: HttpApiClient;
  count = 0;

  constructor(cluster: OrreryCluster) {
    this.api = new HttpApiClient(cluster.access, new SystemTimers());
  }

  async grow(by: number): Promise<void> {
    const numbers = Array.from({ length: by }, () => ++this.count);
    await forEachBounded(numbers, 32, async (number) => {
      const key = keyOf(number);
      await this.api.create(EndpointSlice, {
        metadata: { ...key, labels: { 'kubernetes.io/service-name': key.name } },
        addressType: 'IPv4',
        endpoints: [{ addresses: [nodeIp] }],
        ports: [{ port: targetPorts[0] }],
      });
      await this.api.create(Service, {
        metadata: key,
        spec: { clusterIP: clusterIpOf(number), ports: [{ port: 80 }] },
      });
    });
  }

  async move(number: number, port: number): Promise<void> {
    await this.api.patch(EndpointSlice, keyOf(number), { type: 'merge', body: { ports: [{ port }] } });
  }

  [Symbol.dispose](): void {
    this.api.close();
  }
}

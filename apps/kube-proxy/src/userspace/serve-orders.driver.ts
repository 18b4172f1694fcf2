import { createInterface } from 'node:readline';
import { Balancer } from './balancer.ts';
import type { RelayOrder } from './relay-order.ts';
import { type RelayPort, relayTcp, relayUdp } from './relay-ports.driver.ts';

const relays = new Map<string, RelayPort & { balancer: Balancer }>();

async function obey(order: RelayOrder): Promise<number> {
  const known = relays.get(order.id);
  if (order.targets.length === 0) {
    known?.close();
    relays.delete(order.id);
    return 0;
  }
  const balancer = known?.balancer ?? new Balancer(() => performance.now());
  balancer.configure(order);
  const relay = known ?? (await (order.protocol === 'tcp' ? relayTcp : relayUdp)(order.bindAddress, balancer));
  relays.set(order.id, { ...relay, balancer });
  return relay.port;
}

/** The relay process: copies traffic as its `RelayOrder`s say, until its input ends. */
export async function serveOrders(): Promise<void> {
  for await (const line of createInterface({ input: process.stdin })) {
    const ports = await Promise.all((JSON.parse(line) as RelayOrder[]).map(obey));
    process.stdout.write(`${JSON.stringify(ports)}\n`);
  }
  process.exit(0);
}

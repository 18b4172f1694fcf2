import { type AddressInfo, createServer } from 'node:net';
import { expect, it } from '@jest/globals';
import { listenAt } from '@orrery/runtime';
import { onFreePort, plannedPorts } from './server-ports.ts';

it('the services share the range without a gap or an overlap', () => {
  const network = { clusterCidr: '', serviceCidr: '', gatewayIp: '', serverPorts: { first: 6460, last: 6499 } };
  const services = ['dns', 'metrics-server', 'ingress-controller'] as const;
  expect(services.map((service) => plannedPorts({ network }, service).ports)).toEqual([
    { first: 6460, last: 6461 },
    { first: 6462, last: 6463 },
    { first: 6464, last: 6499 },
  ]);
});

it('a range whose ports are all taken is named with the flag', async () => {
  const [holder, server] = [createServer(), createServer()];
  await onFreePort(undefined, (port) => listenAt(holder, { bindAddress: '127.0.0.1', port }));
  const { port: taken } = holder.address() as AddressInfo;
  try {
    const listening = onFreePort({ first: taken, last: taken }, (port) =>
      listenAt(server, { bindAddress: '127.0.0.1', port }),
    );
    await expect(listening).rejects.toThrow(
      `from ${taken} to ${taken} are in use; free one, or with --node-ip give --server-ports`,
    );
  } finally {
    holder.close();
  }
});

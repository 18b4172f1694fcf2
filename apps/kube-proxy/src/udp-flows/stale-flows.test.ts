import { expect, it } from '@jest/globals';
import { staleFlows } from './stale-flows.ts';

const fronts = new Map([
  ['10.96.0.10:53', ['10.244.0.5:5353']],
  [':30053', ['10.244.0.5:5353']],
]);

it.each([
  ['to an endpoint', '10.96.0.10', '53', '10.244.0.5', '5353', false],
  ['to an endpoint that is gone', '10.96.0.10', '53', '10.244.0.6', '5353', true],
  ['to an old port', '10.96.0.10', '53', '10.244.0.5', '53', true],
  ['from before there were rules', '10.243.0.1', '30053', '10.243.0.1', '30053', true],
  ['to no service', '192.0.2.1', '53', '192.0.2.1', '53', false],
])('staleFlows judges a flow %s', (_, ip, port, endpointIp, endpointPort, isStale) => {
  const line = (state: string) =>
    `udp      17 29 src=10.244.1.2 dst=${ip} sport=4000 dport=${port} ${state}src=${endpointIp} dst=10.244.1.2 sport=${endpointPort} dport=4000 mark=0 use=1\n`;
  for (const listing of [line(''), line('[UNREPLIED] ').repeat(2)])
    expect(staleFlows(listing, fronts)).toEqual(isStale ? [{ ip, port, endpointIp, endpointPort }] : []);
});

import { expect, it } from '@jest/globals';
import type { EndpointSlice, Service } from '@orrery/api/objects';
import { portNameOf, readyEndpoints } from './service-endpoints.ts';

const serviceWith = (spec: object) => ({ metadata: { namespace: 'shop', name: 'db' }, spec }) as Service;
const [sql, metrics, dns] = [
  { name: 'sql', port: 5432 },
  { name: 'metrics', port: 9187 },
  { name: 'dns', port: 53, protocol: 'UDP' },
];

it.each([
  [[{ port: 80 }], undefined, ''],
  [[dns, sql], '', 'sql'],
  [[sql, metrics], 'metrics', 'metrics'],
  [[sql, metrics], '9187', 'metrics'],
])('finds among the ports %j the one meant by %j', (ports, wanted, name) => {
  expect(portNameOf(serviceWith({ ports }), wanted)).toBe(name);
});

it.each([
  [{ ports: [sql, metrics] }, undefined, 'shop/db has several ports; choose one of 5432 (sql), 9187 (metrics)'],
  [{ ports: [sql, dns] }, '53', 'has no TCP port "53"; choose one of 5432 (sql)'],
  [{ clusterIP: 'None' }, '80', 'has no TCP port'],
  [{ type: 'ExternalName', externalName: 'db.example.com' }, '80', 'an alias of db.example.com'],
])('rejects the Service %j with the port %j', (spec, wanted, message) => {
  expect(() => portNameOf(serviceWith(spec), wanted)).toThrow(message);
});

it("lists only ready endpoints, each with its own slice's target port", () => {
  const slice = (port: number, ...endpoints: object[]) =>
    ({ addressType: 'IPv4', ports: [metrics, { name: 'sql', port }], endpoints }) as EndpointSlice;
  const slices = [
    slice(5432, { addresses: ['10.0.0.1'], conditions: { ready: false } }, { addresses: ['10.0.0.2'] }),
    slice(6432, { addresses: ['10.0.0.3'], conditions: { ready: true } }),
  ];
  expect(readyEndpoints(slices, 'sql')).toEqual([
    { ip: '10.0.0.2', port: 5432 },
    { ip: '10.0.0.3', port: 6432 },
  ]);
});

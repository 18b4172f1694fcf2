import { expect, it } from '@jest/globals';
import type { Service } from '@orrery/api/objects';
import { planAddresses } from './plan-addresses.ts';

function service(spec: object = {}, ...ingress: object[]): Service {
  return { spec: { type: 'LoadBalancer', ...spec }, status: { loadBalancer: { ingress } } } as Service;
}

const planned = (services: readonly Service[]) =>
  planAddresses(services, '10.0.0.0/24').map((one) =>
    'ip' in one ? one.ip : 'problem' in one ? one.problem : 'released',
  );
const [ip, wish] = [{ ip: '10.0.0.1' }, { loadBalancerIP: '10.0.0.1' }];

it.each([
  ['takes back the address of another type', [service({ type: 'ClusterIP' }, ip)], ['released']],
  [
    'keeps addresses, and gives out the others once',
    [service(), service({}, ip), service()],
    ['10.0.0.2', '10.0.0.1', '10.0.0.3'],
  ],
  ['holds back an address that is asked for', [service(), service(wish)], ['10.0.0.2', '10.0.0.1']],
  [
    'takes no address away',
    [service(wish), service({}, ip)],
    ['loadBalancerIP 10.0.0.1 is taken by another service', '10.0.0.1'],
  ],
  [
    'stays in its range',
    [service({ loadBalancerIP: 'default' })],
    ['loadBalancerIP default is no address of 10.0.0.0/24'],
  ],
  [
    "leaves others' services alone",
    [
      service({ type: 'NodePort' }),
      service({ loadBalancerClass: 'other' }),
      service({}, { ip: '192.0.2.1' }),
      service({}, { hostname: 'a.test' }),
    ],
    [],
  ],
])('planAddresses %s', (_, services, expected) => {
  expect(planned(services)).toEqual(expected);
});

it('planAddresses says when the range is full', () => {
  expect(planned(Array.from({ length: 255 }, () => service())).slice(-2)).toEqual([
    '10.0.0.254',
    'all addresses of 10.0.0.0/24 are taken',
  ]);
});

import { expect, it } from '@jest/globals';
import { faultNames } from '../../catalogue/fault-names.ts';
import { brokerInstance, serviceInstance } from '../../cluster/chaos-cluster.ts';
import { matrixFaults, matrixFaultsNamed, narrowed, planMatrix } from './matrix-plan.ts';

it('the matrix has every fault of the catalogue that can target an instance', () => {
  const forPodsAndClients = ['dns-error', 'evict', 'stale-list'];
  expect([...matrixFaults, ...forPodsAndClients].sort()).toEqual(['none', ...faultNames('chaos')].sort());
});

it('accepts aliases, and lists the choices for another name', () => {
  expect(matrixFaultsNamed(['pause', 'partition'])).toEqual(['freeze', 'partition']);
  expect(() => matrixFaultsNamed(['evict'])).toThrow(
    'a sweep has no fault "evict"; there are none, kill, crash-loop, ',
  );
});

it('a service gets the faults that apply to it', () => {
  const storage = [1, 2, 3].map((at) => serviceInstance({ name: 'storage' }, `storage-${at}`, true));
  const all = [
    ...storage,
    brokerInstance('nats-1'),
    serviceInstance({ name: 'dns', user: 'dns', follows: [] }, 'dns-1', true),
    serviceInstance({ name: 'dashboard' }, 'dashboard-1', true),
    serviceInstance({ name: 'mine', streams: [] }, 'mine-1', true),
    serviceInstance({ name: 'ledger', streams: [] }, 'ledger-1', true),
  ];
  const wanted = ['partition', 'api-error', 'watch-break', 'disk-full', 'disk-corrupt'];
  expect(narrowed(planMatrix(all, all, new Set(['mine'])), (_, fault) => wanted.includes(fault))).toEqual([
    { service: 'storage', faults: ['partition', 'disk-full', 'disk-corrupt'] },
    { service: 'nats', faults: ['disk-full'] },
    { service: 'dns', faults: ['partition', 'watch-break'] },
    { service: 'dashboard', faults: ['partition'] },
    { service: 'mine', faults: ['partition', 'api-error', 'watch-break', 'disk-full'] },
    { service: 'ledger', faults: ['partition', 'disk-full'] },
  ]);
  expect(planMatrix(storage, storage.slice(1))[0]?.faults).not.toContain('disk-corrupt');
});

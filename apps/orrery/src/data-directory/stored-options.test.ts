import { expect, it } from '@jest/globals';
import { argumentsOf } from '../options/up-options.ts';
import { migratedOptions } from './stored-options.ts';

it('the grouped options of an earlier release start the same cluster', () => {
  const stored = {
    ...({ bus: 'nats', containers: 'simulated', processes: false, nodes: 2, storageReplicas: 1, port: 6443 } as const),
    admission: { enable: ['AlwaysPullImages'], disable: [] },
    apiFiles: { 'encryption-provider-config': 'keys.yaml' },
    logs: { 'log-loki': 'http://loki:3100' },
    recorder: { bytesMax: 2_000_000, ageMaxMs: 60_000 },
  };
  expect(argumentsOf(migratedOptions(stored)).join(' ')).toBe(
    '--bus=nats --containers=simulated --nodes=2 --port=6443 --history-size=2000000 --history-age=60000ms --log-loki=http://loki:3100 ' +
      '--enable-admission-plugins=AlwaysPullImages --encryption-provider-config=keys.yaml',
  );
});

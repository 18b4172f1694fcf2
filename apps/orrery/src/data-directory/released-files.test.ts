import { expect, it } from '@jest/globals';
import { flagsOfSpec, flagWords, specOfFlags } from '@orrery/cluster/basics';
import { flagsIn } from '../options/remembered-flags.ts';
import { optionsOfSpec, specOf } from '../options/up-options.ts';
import { askedSpec, migratedOptions } from './released-files.driver.ts';

it('the grouped options of an earlier release start the same cluster', () => {
  const stored = {
    ...({ bus: 'nats', containers: 'simulated', processes: false, nodes: 2, storageReplicas: 1, port: 6443 } as const),
    admission: { enable: ['AlwaysPullImages'], disable: [] },
    apiFiles: { 'encryption-provider-config': 'keys.yaml' },
    logs: { 'log-loki': 'http://loki:3100' },
    recorder: { bytesMax: 2_000_000, ageMaxMs: 60_000 },
  };
  expect(flagWords(flagsOfSpec(specOf(migratedOptions(stored)))).join(' ')).toBe(
    '--bus=nats --containers=simulated --nodes=2 --port=6443 --history-size=2000000 --history-age=60000ms --log-loki=http://loki:3100 ' +
      '--enable-admission-plugins=AlwaysPullImages --encryption-provider-config=keys.yaml',
  );
});

it('derives flags from resolved options, without those that others imply', () => {
  const lists = '--cluster-dns= --runtime-config= --enable-admission-plugins= --disable-admission-plugins=';
  const ports = '--port=12000 --controller-manager-port=0 --scheduler-port=0';
  const options = optionsOfSpec(
    specOfFlags(flagsIn(`--bus=nats --containers=runc --nodes=1 --topology=ha ${ports} ${lists}`.split(' '))),
  );
  expect(flagsOfSpec(askedSpec(options))).toEqual({ port: '0', topology: 'ha' });
});

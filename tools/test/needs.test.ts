import { describe, expect, it } from '@jest/globals';
import { rootLack, workersFor } from './host.ts';
import { runFixtures } from './jest.fixture.ts';
import { needsOfFile } from './needs.ts';

describe('what tests need of the host', () => {
  it('skips files, blocks and tests with their hooks, and reports each reason', () => {
    const { passed, failed, skipped } = runFixtures('blocks|whole-file');
    expect({ passed, failed }).toEqual({ passed: 1, failed: 0 });
    expect(skipped.map(({ path, reason }) => `${path}: ${reason}`).sort()).toEqual([
      'tools/test/testdata/blocks.fixture.ts: no-such-client is not on PATH',
      'tools/test/testdata/blocks.fixture.ts: no-such-server is not on PATH',
      'tools/test/testdata/whole-file.fixture.ts: no-such-binary is not on PATH',
    ]);
  }, 120_000);

  it('requires root for machine tests, and etcd for runs on etcd', () => {
    expect(needsOfFile('a.machine.test.ts', '/** @needs nft */')).toEqual(expect.arrayContaining(['root', 'nft']));
    expect(needsOfFile('a.test.ts', undefined, 'etcd')).toEqual(['etcd', 'etcdctl']);
    expect(needsOfFile('state-machine.test.ts')).toEqual([]);
  });

  it.each([
    [1000, '0000000000000000', 'not root'],
    [0, '00000000a80425fb', 'root without CAP_NET_ADMIN and CAP_SYS_ADMIN'],
    [0, '00000000a80435fb', 'root without CAP_SYS_ADMIN'],
    [0, '000001ffffffffff', undefined],
  ])('user %i with the capabilities %s lacks: %s', (user, capabilities, lack) => {
    expect(rootLack(user, `Name:\tnode\nCapEff:\t${capabilities}\nCapBnd:\t000001ffffffffff\n`)).toBe(lack);
  });
});

it.each([
  [2, 24, 2],
  [16, 64, 16],
  [16, 8, 3],
  [4, 2, 1],
])('%i cores with %i GiB get %i workers', (cores, gibibytes, workers) => {
  expect(workersFor(cores, gibibytes * 1024 ** 3)).toBe(workers);
});

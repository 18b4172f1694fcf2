import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { releases } from '../releases.ts';
import type { Session } from '../session.ts';
import { expectWholeCluster, openSample, up } from './open-sample.ts';
import { core, deployments } from './stored-objects.ts';

jest.setTimeout(240_000);

/** The first two had no history, recordings, collected logs or snapshots. */
const withHistory = releases.slice(2);

describe.each(releases)('what release %s stored', (release) => {
  let session: Session;
  beforeAll(async () => {
    session = openSample(release);
    await session.orrery(up);
  });
  afterAll(() => session.close());

  it('starts as a cluster with every object', () => expectWholeCluster(session));

  if (!withHistory.includes(release)) return;

  it.each([
    ['history', '--data .orrery'],
    ['recording', '--file run.orrery'],
  ])('has past states and causes in its %s', async (_, source) => {
    const revision = readFileSync(join(session.directory, 'revision.txt'), 'utf8');
    expect(await session.orrery(`diff ${revision} -n harbor ${source}`)).toContain('- pods harbor/pilot');
    expect(await session.orrery(`why deploy/crane spec.template -n harbor ${source}`)).toMatch(
      /kubernetes-admin .*patched Deployment.*"crane:1" → "crane:2"/s,
    );
  });

  it('has the collected logs of a deleted pod', async () => {
    expect(await session.orrery('logs -n harbor --pod pilot')).toContain('pilot aboard');
  });

  it('has a snapshot that can be restored', async () => {
    await session.orrery('snapshot restore with-pilot');
    expect(await session.get(`${core}/pods/pilot`)).toMatchObject({ status: { phase: 'Running' } });
    expect(await session.get(`${deployments}/crane`)).toMatchObject({
      spec: { replicas: 1, template: { spec: { containers: [{ image: 'crane:1' }] } } },
    });
  });
});

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { orreryScript } from '../../support/command-user.ts';
import { keptOf } from '../releases.ts';
import { Session, until } from '../session.ts';
import { assertLenientObjects, lenientRelease } from './lenient-objects.ts';
import { extractArchive } from './sample-archive.ts';
import { deployments, storedObjects } from './stored-objects.ts';

/** Samples are years old, and must not lose their history for that. */
export const up = `up --bus memory --containers simulated --port 0 --without dashboard --history-age 876000h --owner ${process.pid}`;

/** Today's command, in a copy of what a release stored. */
export function openSample(release: string): Session {
  const session = new Session(orreryScript);
  extractArchive(keptOf(release, 'sample.br'), session.directory);
  return session;
}

/** The running cluster has every object of the sample, and its controllers work on them. */
export async function expectWholeCluster(session: Session, release: string): Promise<void> {
  const stored = JSON.parse(readFileSync(join(session.directory, 'objects.json'), 'utf8'));
  const crane = `${deployments}/crane`;
  expect(Object.keys(stored)).toContain(crane);
  expect(await storedObjects(session)).toMatchObject(stored);
  expect(await session.get('/version')).toMatchObject({ minor: '36' });
  if (release === lenientRelease) await assertLenientObjects(session);
  await session.send('PATCH', crane, { spec: { replicas: 2 } });
  await until(
    async () => (await session.get<{ status: { readyReplicas?: number } }>(crane)).status.readyReplicas === 2,
  );
  // A second ReplicaSet for the same template would have restarted the user's pods.
  expect(await session.get(crane)).toMatchObject({
    metadata: { annotations: { 'deployment.kubernetes.io/revision': '2' } },
  });
}

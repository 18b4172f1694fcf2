import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, jest } from '@jest/globals';
import { firstRelease, releases } from '../releases.ts';
import type { Session } from '../session.ts';
import { expectWholeCluster, openSample, up } from './open-sample.ts';

jest.setTimeout(240_000);

let session: Session;
afterEach(() => session.close());

async function restore(release: string, command: string): Promise<void> {
  session = openSample(release);
  rmSync(join(session.directory, '.orrery'), { recursive: true });
  await session.orrery(command);
  await session.orrery(up);
}

function signingKeysIn(directory: string): string[] {
  const { authority, serviceAccountKey } = JSON.parse(
    readFileSync(join(session.directory, directory, 'certificates.json'), 'utf8'),
  );
  return [authority.key, serviceAccountKey];
}

// The backups of later releases contain such a file.
it('restores a storage backup of the first release [long]', async () => {
  await restore(firstRelease, 'storage restore storage.db');
  await expectWholeCluster(session, firstRelease);
});

it.each(releases.slice(1))(
  'restores a backup of release %s, with its signing keys [1 of releases]',
  async (release) => {
    await restore(release, 'restore backup');
    await expectWholeCluster(session, release);
    expect(signingKeysIn('.orrery')).toEqual(signingKeysIn('backup'));
  },
);

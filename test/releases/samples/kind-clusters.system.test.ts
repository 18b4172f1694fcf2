import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, jest } from '@jest/globals';
import { isSince, releases } from '../releases.ts';
import { type Session, until } from '../session.ts';
import { openSample } from './open-sample.ts';

jest.setTimeout(240_000);

const pods = '/api/v1/namespaces/default/pods';

let session: Session;
afterEach(() => session.close());

it.each(releases.filter((release) => isSince(release, 'f18ee052')))(
  'lists, resumes and deletes the kind cluster of release %s [1 of releases]',
  async (release) => {
    session = openSample(release);
    const data = join(session.directory, 'state/orrery/kind-dock');
    const kind = (line: string) => session.run(join(session.directory, 'bin/kind'), line.split(' '));
    await session.orrery('kind bin');
    expect(await kind('get clusters')).toBe('dock\n');
    expect(await kind('get nodes --name dock')).toBe('dock-control-plane\n');

    await session.orrery(`up kind-dock --owner ${process.pid}`);
    expect(await kind('get kubeconfig --name dock')).toContain('kind-dock');
    session.kubeconfig = join(data, 'kubeconfig');
    const containers = [{ name: 'main', image: 'barge:1', imagePullPolicy: 'Never' }];
    await session.send('POST', pods, { metadata: { name: 'barge' }, spec: { containers } });
    await until(
      async () => (await session.get<{ status: { phase: string } }>(`${pods}/barge`)).status.phase === 'Running',
    );
    expect(await session.get(`${pods}/barge`)).toMatchObject({ spec: { nodeName: 'dock-control-plane' } });

    await kind('delete cluster --name dock');
    expect(existsSync(data)).toBe(false);
  },
);

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, jest } from '@jest/globals';
import { share } from '../../../tools/test/variations.ts';
import { isSince, lastRelease, releases } from '../releases.ts';
import { type Session, until } from '../session.ts';
import { assertLenientObjects, lenientRelease } from './lenient-objects.ts';
import { expectWholeCluster, openSample, up } from './open-sample.ts';
import { core, deployments } from './stored-objects.ts';

jest.setTimeout(240_000);

const [minuteMs, hourMs] = [60_000, 3_600_000];
const histories = ['--data .orrery', '--file run.orrery'];

let session: Session;
afterEach(() => session.close());

// One test for each release, because the steps share a cluster and the later ones change it.
it.each([...share(releases.slice(0, -1), 1), lastRelease])(
  'starts the data directory of release %s, with all that it stored',
  async (release) => {
    session = openSample(release);
    await session.orrery(up);
    await expectWholeCluster(session, release);
    if (!isSince(release, 'fef783f5')) return;
    await expectPastStates();
    expect(await session.orrery('logs -n harbor --pod pilot')).toContain('pilot aboard');
    if (isSince(release, 'f18ee052')) {
      await expectRememberedFlag();
      await expectImageMapping();
      await expectOperations();
      await expectRewoundLogs();
      await expectClocks();
    }
    await expectRestorableSnapshot();
    if (release === lenientRelease) await assertLenientObjects(session);
  },
);

async function expectPastStates(): Promise<void> {
  for (const source of histories) {
    expect(await session.orrery(`diff ${pilotRevision()} -n harbor ${source}`)).toContain('- pods harbor/pilot');
    expect(await session.orrery(`why deploy/crane spec.template -n harbor ${source}`)).toMatch(
      /kubernetes-admin .*patched Deployment.*"crane:1" → "crane:2"/s,
    );
  }
}

async function expectRestorableSnapshot(): Promise<void> {
  await session.orrery('snapshot restore with-pilot');
  expect(await session.get(`${core}/pods/pilot`)).toMatchObject({ status: { phase: 'Running' } });
  expect(await session.get(`${deployments}/crane`)).toMatchObject({
    spec: { replicas: 1, template: { spec: { containers: [{ image: 'crane:1' }] } } },
  });
}

/** The sample's cluster was started without the admission plugin DefaultTolerationSeconds. */
async function expectRememberedFlag(): Promise<void> {
  expect(await createPod('skiff', 'skiff', '?dryRun=All')).not.toHaveProperty('spec.tolerations');
}

async function expectImageMapping(): Promise<void> {
  expect(await session.json('image mappings')).toMatchObject({ mode: 'plain' });
  await createPod('lighthouse', 'example.org/lighthouse:1');
  await until(async () => (await session.get<string>(`${core}/pods/lighthouse/log`)).includes('the lamp is green'));
}

/** Also the rejected requests, which a recording keeps beside them. */
async function expectOperations(): Promise<void> {
  for (const source of histories) {
    const past = `-n harbor --at ${pilotRevision()} ${source}`;
    expect(await session.orrery(`why configmap/chart data.port ${past}`)).toMatch(
      /kubernetes-admin restored the snapshot advanced.*"Bergen" → "Tromsø/s,
    );
    expect(await session.orrery(`why configmap/manifest ${past}`)).toMatch(/kubernetes-admin was rejected.*no spaces/);
  }
}

async function expectRewoundLogs(): Promise<void> {
  expect(await session.json('logs -n harbor --pod tug')).toMatchObject({ message: 'tug aboard', rewound: true });
}

async function expectClocks(): Promise<void> {
  const offsetMs = async () => Date.parse((await session.orrery('time now')).split(/\s/)[0] ?? '') - Date.now();
  expect(Math.abs((await offsetMs()) - hourMs)).toBeLessThan(5 * minuteMs);
  await session.orrery('snapshot restore on-real-time');
  expect(Math.abs(await offsetMs())).toBeLessThan(5 * minuteMs);
}

function createPod(name: string, image: string, query = ''): Promise<unknown> {
  const spec = { restartPolicy: 'Never', containers: [{ name: 'main', image }] };
  return session.send('POST', `${core}/pods${query}`, { metadata: { name }, spec });
}

function pilotRevision(): string {
  return readFileSync(join(session.directory, 'revision.txt'), 'utf8');
}

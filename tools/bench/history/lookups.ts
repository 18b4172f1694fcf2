import { randomInt, randomUUID } from 'node:crypto';
import { Pod } from '@orrery/api/objects';
import { type History, Recording } from '@orrery/history';
import { registryv1 } from '@orrery/proto';
import { createLogger, systemHost } from '@orrery/runtime';
import { startCluster } from '@orrery/testing';
import { examplePod } from '../cluster/example-objects.ts';
import type { Bench, Figure } from '../report/figure.ts';
import { median, percentile } from '../report/statistics.ts';

const livePods = 1_000;
const writesPerPod = 6;
const samples = 100;
const unlimited = { bytesMax: Number.POSITIVE_INFINITY, ageMaxMs: Number.POSITIVE_INFINITY };

/** Records the churn of pods to real files, opens them again, and queries random revisions. */
export async function lookupFigures(revisions: number, { folder, progress }: Bench): Promise<Figure[]> {
  const host = systemHost({ dataFolder: folder, logger: createLogger({ level: 'silent' }) });
  const recording = new Recording(host, unlimited);
  const template = await runningPod();
  const writeMs = await timed(() => record(recording, revisions, template));
  progress(`recorded ${revisions} revisions of ${template.length} bytes in ${(writeMs / 1_000).toFixed(1)} s`);
  await recording.close();
  const figures: Figure[] = [
    { name: 'history: open the recording', value: await timed(() => recording.open()), unit: 'ms' },
    {
      name: 'history: disk space per revision',
      value: recording.bytes / revisions,
      unit: 'bytes',
      note: 'pods that differ only in name and uid',
    },
  ];
  for (const [name, query] of Object.entries(queries)) {
    const times: number[] = [];
    while (times.length < samples) times.push(await timed(() => query(recording, randomInt(2, revisions))));
    figures.push({
      name: `history: ${name}, among ${revisions} revisions, p99`,
      value: percentile(times, 0.99),
      unit: 'ms',
      note: `median ${median(times).toFixed(1)} ms, slowest ${Math.max(...times).toFixed(1)} ms`,
    });
  }
  await recording.close();
  return figures;
}

const queries: Record<string, (history: History, revision: number) => Promise<unknown>> = {
  [`all ${livePods} pods at a revision`]: (history, revision) => history.objectsAt(revision, { resource: 'pods' }),
  "one object's changes": (history, revision) => history.changes({ ...podAt(revision), limit: 100 }),
  'one change': (history, revision) => history.changeAt(revision),
};

/** The pods take turns: each is created, updated, deleted and replaced. */
function podAt(revision: number) {
  const generation = Math.floor(revision / livePods / writesPerPod);
  return { group: '', resource: 'pods', namespace: 'default', name: `web-${generation}-${revision % livePods}` };
}

async function record(recording: Recording, revisions: number, template: string): Promise<void> {
  const { TYPE_ADDED, TYPE_MODIFIED, TYPE_DELETED } = registryv1.Event_Type;
  const empty = registryv1.Event.fromPartial({ cause: { user: 'system:node:node-1', controller: 'kubelet' } });
  await recording.checkpoint({ revision: 1, timeMs: 0 }, []);
  for (let revision = 2; revision <= revisions; revision++) {
    const step = Math.floor(revision / livePods) % writesPerPod;
    const type = step === 0 ? TYPE_ADDED : step === writesPerPod - 1 ? TYPE_DELETED : TYPE_MODIFIED;
    const ref = podAt(revision);
    const object = Buffer.from(template.replace('NAME', ref.name).replace('UID', randomUUID()));
    if (recording.add({ ...empty, ...ref, revision, type, object, commitTimeMs: revision })) await recording.maintain();
  }
  await recording.flush();
}

/** As the API server stores it, with placeholders for name and uid. */
async function runningPod(): Promise<string> {
  const cluster = await startCluster();
  try {
    await cluster.time.advance('1s');
    await cluster.api.create(Pod, examplePod('web'));
    const pod = await cluster.waitFor(
      Pod,
      { namespace: 'default', name: 'web' },
      (one) => one?.status.phase === 'Running',
    );
    return JSON.stringify({ ...pod, metadata: { ...pod?.metadata, name: 'NAME', uid: 'UID' } });
  } finally {
    await cluster.close();
  }
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const started = performance.now();
  await work();
  return performance.now() - started;
}

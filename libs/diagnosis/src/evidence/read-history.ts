import { qualifiedResource } from '@orrery/api/objects';
import { type ObjectVersion, type RejectedRequest, refOf, refText } from '@orrery/history';
import type { WritePattern } from '../view/observations.ts';
import type { Reading } from './cluster-source.ts';
import { deletedJobPods } from './deleted-job-pods.ts';
import { operationEvidence } from './operation-evidence.ts';
import { parseObjects } from './parse-objects.ts';
import { type RecordedMoment, unlessRecorded } from './recorded-moment.ts';
import { requestEvidence } from './request-evidence.ts';
import { writePatternOf } from './write-patterns.ts';

/** How far back fights are searched for. */
const windowMs = 30 * 60_000;
/** The newest writes that are read of each resource. */
const writesMax = 1_000;
/** The newest rejected writes that are kept, since each takes a query. */
const rejectedWritesMax = 100;
/** Clients are meant to take turns with these. */
const turnTaking = new Set(['events', 'leases.coordination.k8s.io']);

/** The objects at a moment, and all that the history knows about it. */
export async function readHistory(moment: RecordedMoment): Promise<Reading> {
  const { history, operations, revision, timeMs, replacedAt } = moment;
  const versions = await history.objectsAt(revision);
  const { rejections, ...requests } = requestEvidence((await history.requestLogs?.()) ?? [], moment, replacedAt);
  const parsed = parseObjects(versions);
  return {
    ...parsed,
    nowMs: timeMs,
    observations: {
      ...operationEvidence(operations, moment),
      rejections: rejections && (await withoutSuperseded(rejections, moment)),
      ...requests,
      deletedJobPods: await deletedJobPods(moment, parsed.objects),
      writePatterns: await writePatternsAt(moment, versions),
    },
  };
}

/** A rejected write does not explain an object that was written or deleted since. */
async function withoutSuperseded(rejections: readonly RejectedRequest[], { history, revision }: RecordedMoment) {
  const writes = rejections.filter(
    ({ name, verb, stage }) => name !== '' && (stage === 'admission' || verb === 'create'),
  );
  const superseded = new Set(writes);
  for (const write of writes.slice(-rejectedWritesMax)) {
    const later = await history.changes({ ...refOf(write), after: write.last.revision, upTo: revision, limit: 1 });
    if (later.length === 0) superseded.delete(write);
  }
  return rejections.filter((rejection) => !superseded.has(rejection));
}

async function writePatternsAt(moment: RecordedMoment, versions: readonly ObjectVersion[]) {
  const { history, revision, timeMs, replacedAt } = moment;
  const after = Math.max(
    replacedAt,
    (await history.revisionAt(timeMs - windowMs, revision).catch(unlessRecorded)) ?? 0,
  );
  const written = new Map(versions.filter((one) => one.revision > after).map((one) => [qualifiedResource(one), one]));
  const patterns = new Map<string, WritePattern>();
  for (const [name, { group, resource }] of written) {
    if (turnTaking.has(name)) continue;
    const changes = await history.changes({
      group,
      resource,
      after,
      upTo: revision,
      limit: writesMax,
      newestFirst: true,
    });
    for (const writes of Map.groupBy(changes.reverse(), refText).values()) {
      const pattern = writePatternOf(writes);
      if (pattern) patterns.set(pattern.uid, pattern);
    }
  }
  return patterns;
}

import { simulatedGreeting } from '@orrery/api/simulation';
import type { ObjectRef } from '@orrery/history';
import { forEachBounded } from '@orrery/runtime';
import { diagnose, findProblems } from '../diagnose.ts';
import type { Diagnosis, Problem } from '../model/diagnosis.ts';
import type { ObjectId } from '../model/object-id.ts';
import { withLogLines } from '../text/sentence.ts';
import { ClusterView } from '../view/cluster-view.ts';
import { idOfRef } from '../view/resource-kinds.ts';
import type { ClusterSource, LogReader, Reading } from './cluster-source.ts';
import { listObjects } from './list-objects.ts';
import { operationEvidence } from './operation-evidence.ts';
import { Origins } from './origins.ts';
import { readHistory } from './read-history.ts';
import { type RecordedMoment, recordedMoment } from './recorded-moment.ts';
import { requestEvidence } from './request-evidence.ts';
import { stoppedServicesOf, withoutReplaced } from './stopped-services.ts';

/** A cluster at one moment. */
export interface DiagnosedCluster {
  readonly view: ClusterView;
  /** Resources that are forbidden, unavailable or encrypted. Their objects are never called missing. */
  readonly unreadable: readonly string[];
  /** The object need not exist. */
  explain(object: ObjectId | ObjectRef): Promise<Diagnosis>;
  /** All problems, of which the first `limit` (default 20) have their origin and log lines. */
  problems(options?: {
    readonly namespace?: string | undefined;
    readonly limit?: number | undefined;
  }): Promise<Problem[]>;
}

const detailedMax = 20;
const concurrencyMax = 8;

/** Reads a cluster once. Throws `HistoryError`, or the client's error if discovery fails. */
export async function diagnoseCluster(source: ClusterSource): Promise<DiagnosedCluster> {
  const { moment, ...reading } = await read(source);
  const { objects, observations, unreadable } = reading;
  const view = new ClusterView({
    ...reading,
    observations: {
      ...observations,
      stoppedServices: source.stoppedServices
        ? withoutReplaced(source.stoppedServices, objects)
        : stoppedServicesOf(objects),
      faults: source.faults ?? observations.faults,
      isClockPaused: source.isClockPaused ?? observations.isClockPaused,
      watches: observations.watches?.filter(({ isPresumed }) => !isPresumed || source.hasBusControllers !== false),
    },
  });
  const origins = moment && new Origins(moment, view);
  const detailed = async (diagnosis: Diagnosis): Promise<Diagnosis> => {
    const origin = await origins?.of(diagnosis);
    return withLogLines({ ...diagnosis, ...(origin && { origin }) }, await logLinesOf(diagnosis, source.logs));
  };
  return {
    view,
    unreadable,
    explain: (object) => detailed(diagnose(view, 'kind' in object ? object : idOfRef(view, object))),
    async problems({ namespace, limit = detailedMax } = {}) {
      const problems = findProblems(
        view,
        ({ kind, metadata }) => !namespace || namespace === (kind === 'Namespace' ? metadata.name : metadata.namespace),
      );
      await forEachBounded([...problems.slice(0, limit).entries()], concurrencyMax, async ([index, problem]) => {
        problems[index] = { ...problem, diagnosis: await detailed(problem.diagnosis) };
      });
      return problems;
    },
  };
}

async function read(source: ClusterSource): Promise<Reading & { readonly moment?: RecordedMoment }> {
  if ('history' in source) {
    const moment = await recordedMoment(source);
    return { ...(await readHistory(moment)), moment };
  }
  const { nowMs, operations, requestLogs = [] } = source;
  const listed =
    'api' in source
      ? await listObjects(source)
      : { objects: [...source.objects], isListed: source.isListed, unreadable: [] };
  const now = { revision: Number.POSITIVE_INFINITY, timeMs: nowMs };
  const observations = {
    ...(operations && operationEvidence(operations, now)),
    ...requestEvidence(requestLogs, now, 0),
  };
  return { ...listed, nowMs, observations };
}

async function logLinesOf({ chain }: Diagnosis, readLog: LogReader | undefined): Promise<readonly string[]> {
  const source = chain.findLast(({ logs }) => logs)?.logs;
  if (!source || !readLog) return [];
  // The node may be down, or the user may lack the permission.
  const lines = await readLog(source).catch(() => []);
  // Every simulated container logs it, so it explains nothing.
  return lines.filter((line) => line.trim() !== simulatedGreeting(source.container));
}

import { badRequest, Namespace } from '@orrery/api/objects';
import { diagnose } from '../diagnose.ts';
import type { DiagnosedCluster } from '../evidence/diagnose-cluster.ts';
import type { Problem } from '../model/diagnosis.ts';
import { groupKindOf, idOf, objectId } from '../model/object-id.ts';
import { problemLines } from '../text/report-lines.ts';
import { counted, oneLine } from '../text/words.ts';

/** The problems of a cluster or a namespace. */
export interface ProblemReport {
  /** One for each root cause; those that affect the most objects come first. */
  readonly problems: readonly Problem[];
  /** Sentences on the first few objects that are still in progress. A test often gives up before their wait counts as a problem. */
  readonly waiting: readonly string[];
  /** Resources that were not checked, because they are forbidden, unavailable or encrypted. */
  readonly unreadable: readonly string[];
  /** As `orrery why` prints it. */
  readonly text: string;
}

const printedMax = 50;
const waitingMax = 5;

/** Throws `ApiError` for a namespace that does not exist, so that a typo does not pass for good health. `scope` words what was checked, where the caller reports on more. `failing` are lines on `failingCount` of the cluster's own services, which only the text has. */
export async function problemReport(
  cluster: DiagnosedCluster,
  namespace = '',
  scope = '',
  failing: readonly string[] = [],
  failingCount = failing.length,
): Promise<ProblemReport> {
  if (namespace && cluster.view.isMissing(objectId(Namespace, '', namespace)))
    throw badRequest(`there is no namespace "${oneLine(namespace)}"`);
  const { unreadable } = cluster;
  const problems = await cluster.problems({ namespace });
  const waiting = waitingOf(cluster, namespace);
  const count = problems.length === 0 ? 'No problems' : counted(problems.length, 'problem');
  const rest = problems.length > printedMax ? `; the first ${printedMax} are shown` : '';
  const place = namespace && ` in the namespace ${oneLine(namespace)}`;
  const isOnlyServices = failing.length > 0 && problems.length === 0;
  const lines = [
    ...(failing.length > 0 ? [...failing, ''] : []),
    ...problems.slice(0, printedMax).flatMap((problem) => [...problemLines(problem), '']),
    isOnlyServices
      ? `${counted(failingCount, 'unhealthy service')} found. No Kubernetes object${place} shows a problem.`
      : `${count} found${scope}${place}${rest}.`,
    ...(waiting.length > 0 ? ['Still in progress:', ...waiting.map((sentence) => `  ${sentence}`)] : []),
    ...(unreadable.length > 0 ? [`Could not be read, and so not checked: ${oneLine(unreadable.join(', '))}.`] : []),
  ];
  return { problems, waiting, unreadable, text: lines.join('\n') };
}

function waitingOf({ view }: DiagnosedCluster, namespace: string): string[] {
  const sentences: string[] = [];
  for (const object of view.all()) {
    const id = idOf(object);
    if (namespace && namespace !== (id.kind === 'Namespace' ? id.name : id.namespace)) continue;
    // A workload's sentence covers its pods.
    const owner = view.controllerOf(object);
    if (owner && ['', 'apps', 'batch'].includes(groupKindOf(owner).group)) continue;
    const { health, sentence } = diagnose(view, id);
    if (health === 'progressing') sentences.push(id.namespace ? `${oneLine(id.namespace)}: ${sentence}` : sentence);
    if (sentences.length === waitingMax) break;
  }
  return sentences;
}

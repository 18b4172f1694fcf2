import { type KubernetesVersion, kubernetesVersions } from '@orrery/api/basics';
import { plain } from '@orrery/runtime';
import { table } from '../../terminal/table.ts';
import type { Paint } from '../../terminal/terminal.ts';
import { type CheckedDocument, type Finding, verdicts } from './finding.ts';

interface SharedFinding extends Finding {
  readonly versions: KubernetesVersion[];
}

interface CheckedObject {
  readonly origin: string;
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string;
  readonly name: string;
  /** Those that have the object: a chart may render it only for some. */
  readonly versions: KubernetesVersion[];
  /** The worst first. */
  readonly findings: SharedFinding[];
}

/** The output of `--json`. */
export interface CheckReport {
  readonly versions: readonly KubernetesVersion[];
  readonly objects: readonly CheckedObject[];
}

/** A rejection can quote a whole schema. */
const messageLengthMax = 600;

/** Merges the documents of all versions by their origin and name. */
export function checkReport(results: ReadonlyMap<KubernetesVersion, readonly CheckedDocument[]>): CheckReport {
  const objects = new Map<string, CheckedObject>();
  for (const [version, documents] of results) {
    for (const { origin, object, findings } of documents) {
      const { apiVersion, kind, metadata } = object;
      const name = metadata.name || (metadata.generateName ?? '');
      const identity = { origin, apiVersion, kind, namespace: metadata.namespace, name };
      const key = JSON.stringify(identity);
      const checked = objects.getOrInsert(key, { ...identity, versions: [], findings: [] });
      addFindings(checked, version, findings);
    }
  }
  return { versions: [...results.keys()], objects: [...objects.values()] };
}

function addFindings(object: CheckedObject, version: KubernetesVersion, findings: readonly Finding[]): void {
  if (!object.versions.includes(version)) object.versions.push(version);
  for (const finding of findings) {
    const shared = object.findings.find(({ message }) => message === finding.message);
    if (shared === undefined) object.findings.push({ ...finding, versions: [version] });
    else if (!shared.versions.includes(version)) shared.versions.push(version);
  }
  object.findings.sort((a, b) => verdicts.indexOf(a.verdict) - verdicts.indexOf(b.verdict));
}

/** A table of the objects with findings, the findings, and their counts. */
export function reportText(report: CheckReport, paint: Paint): string {
  const { versions } = report;
  const shown = report.objects.filter(({ findings }) => findings.length > 0);
  if (shown.length === 0) return summaryOf(report);
  const rows = shown.map((object) => [titleOf(object), ...versions.map((version) => cellOf(object, version))]);
  const overview = table(['OBJECT', ...versions], rows, paint, (row) =>
    rows[row]?.includes('rejected') ? 'red' : undefined,
  );
  const details = shown.map((object) =>
    [paint('bold', plain(`${titleOf(object)} (${object.origin})`)), ...object.findings.map(findingLine)].join('\n'),
  );
  return [overview, ...details, summaryOf(report)].join('\n\n');
}

function cellOf({ versions, findings }: CheckedObject, version: KubernetesVersion): string {
  if (!versions.includes(version)) return '-';
  return findings.find((found) => found.versions.includes(version))?.verdict ?? 'ok';
}

function titleOf({ kind, namespace, name }: CheckedObject): string {
  return `${kind || '(no kind)'} ${namespace ? `${namespace}/` : ''}${name || '(no name)'}`;
}

function findingLine({ verdict, message, versions }: SharedFinding): string {
  const half = messageLengthMax / 2;
  const text = message.length > messageLengthMax ? `${message.slice(0, half)} … ${message.slice(-half)}` : message;
  return `  ${verdict} on ${versionsText(versions)}: ${text.split('\n').map(plain).join('\n    ')}`;
}

function summaryOf({ versions, objects }: CheckReport): string {
  const worst = objects.map(({ findings }) => findings[0]?.verdict ?? 'ok');
  const counts = ['ok', ...verdicts].flatMap((verdict) => {
    const count = worst.filter((each) => each === verdict).length;
    return count > 0 ? `${count} ${verdict}` : [];
  });
  const subject = objects.length === 1 ? '1 object' : `${objects.length} objects`;
  return `${subject} on Kubernetes ${versionsText(versions)}: ${counts.join(', ')}`;
}

/** `1.33 to 1.36`, or a list where there are few or there is a gap. */
function versionsText(versions: readonly KubernetesVersion[]): string {
  const isRange = versions.length > 2 && kubernetesVersions.join().includes(versions.join());
  return isRange ? `${versions[0]} to ${versions.at(-1)}` : versions.join(', ');
}

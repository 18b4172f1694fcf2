import { type ImportReport, problemLines } from '@orrery/control/import';

/** `otherFiles`: the number of JSON and YAML files without objects. */
export function importReportLines(report: ImportReport, otherFiles = 0): string[] {
  const { nodes, pods, changes, invalid, unanswerable } = report;
  const section = (title: string, lines: string[]) => (lines.length > 0 ? [title, ...lines] : []);
  const counts = Object.entries({ ...changes, ...(otherFiles > 0 && { 'files without objects ignored': otherFiles }) });
  return [
    `imported ${nodes === 1 ? '1 node' : `${nodes} nodes`} and ${pods === 1 ? '1 pod' : `${pods} pods`}`,
    `  ${versionText(report)}`,
    ...problemLines(
      counts.map(([change, count]) => `${change}: ${count}`),
      counts.length,
    ),
    ...section('skipped as invalid:', problemLines(invalid)),
    ...section('this input cannot answer:', problemLines(unanswerable, unanswerable.length)),
  ];
}

function versionText({ kubernetesVersion, sourceVersion }: ImportReport): string {
  if (sourceVersion === kubernetesVersion) return `Kubernetes ${kubernetesVersion}, as the original`;
  const original = sourceVersion
    ? `the original ran ${sourceVersion}`
    : "the input does not show the original's version";
  return `Kubernetes ${kubernetesVersion}; ${original}`;
}

import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { parseWithTemplates } from './helm-output.ts';
import { type ManifestDocument, ManifestError } from './parse-manifests.ts';
import { findTool, runTool } from './render-tool.driver.ts';

export interface ChartRelease {
  readonly name: string;
  /** Helm's `--values`, `--set` and `--api-versions`. */
  readonly values: readonly string[];
  readonly set: readonly string[];
  readonly apiVersions: readonly string[];
  /** `1.36`. */
  readonly kubernetesVersion: string;
}

/** A chart's directory, its `Chart.yaml`, or its archive. */
export function isChart(path: string): boolean {
  return existsSync(path.endsWith('.tgz') ? path : join(chartAt(path), 'Chart.yaml'));
}

/** What the user's `helm template` prints, with CRDs and hooks. Each origin is a template. Throws `ManifestError`. */
export function renderChart(path: string, release: ChartRelease): ManifestDocument[] {
  const chart = chartAt(path);
  const helm = findTool('helm');
  if (helm === undefined) throw new ManifestError(chart, 'needs helm, which is not on PATH');
  if (release.values.includes('-')) throw new ManifestError(chart, '--values takes a file, not standard input');
  const { output, command } = runTool(chart, helm, [
    ...['template', release.name, resolve(chart), '--namespace=default', '--include-crds'],
    `--kube-version=${release.kubernetesVersion}.0`,
    `--api-versions=${release.apiVersions.join()}`,
    ...release.values.map((file) => `--values=${file}`),
    ...release.set.map((assignment) => `--set=${assignment}`),
  ]);
  // Helm begins the path with the chart's name, which need not be its directory's.
  return parseWithTemplates(output, command, (template) => join(chart, template.replace(/^[^/]*\//, '')));
}

function chartAt(path: string): string {
  return basename(path) === 'Chart.yaml' ? dirname(path) : path;
}

import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import type { CustomResourceDefinition } from '@orrery/api/objects';
import { scanWithTemplates } from './helm-output.ts';
import { attempt, scanManifestPath } from './manifest-files.driver.ts';
import { type ManifestDocument, ManifestError, type ScannedDocument, withoutDefects } from './parse-manifests.ts';
import { findTool, runTool } from './render-tool.driver.ts';

export interface ChartRelease {
  readonly name: string;
  /** Default: `default`. */
  readonly namespace?: string;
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

/** The values files with which chart-testing installs the chart. */
export function ciValuesOf(path: string): string[] {
  const directory = join(chartAt(path), 'ci');
  const names = existsSync(directory) ? attempt(directory, () => readdirSync(directory)) : [];
  return names
    .filter((name) => name.endsWith('-values.yaml'))
    .sort()
    .map((name) => join(directory, name));
}

/** What the user's `helm install` would render, with CRDs and hooks. Each origin is a template. Throws `ManifestError`. */
export function renderChart(path: string, release: ChartRelease): ManifestDocument[] {
  return withoutDefects(scanChart(path, release));
}

/** As `renderChart`, with the objects that have a defect. */
export function scanChart(path: string, release: ChartRelease): ScannedDocument[] {
  const chart = chartAt(path);
  const helm = findTool('helm');
  if (helm === undefined) throw new ManifestError(chart, 'needs helm, which is not on PATH');
  if (release.values.includes('-')) throw new ManifestError(chart, '--values takes a file, not standard input');
  const seeing = (apis: readonly string[]) =>
    template(helm, chart, { ...release, apiVersions: [...release.apiVersions, ...apis] });
  // An install creates the CRDs of `crds` before it reads the cluster's APIs.
  let documents: ScannedDocument[];
  try {
    documents = seeing([]);
  } catch (error) {
    // The chart may insist on those APIs.
    const own = join(chart, 'crds');
    if (!existsSync(own)) throw error;
    documents = seeing(apisOf(scanManifestPath(own)));
  }
  const isOfCrds = ({ origin }: ManifestDocument) =>
    /^(charts[/\\][^/\\]+[/\\])*crds[/\\]/.test(relative(chart, origin));
  const apis = apisOf(documents.filter(isOfCrds));
  return apis.length > 0 ? seeing(apis) : documents;
}

function apisOf(documents: readonly ManifestDocument[]): string[] {
  return documents.flatMap(({ object }) => {
    const { spec } = object as Partial<CustomResourceDefinition>;
    if (object.kind !== 'CustomResourceDefinition' || !Array.isArray(spec?.versions)) return [];
    const served = spec.versions.filter((version) => version?.served).map(({ name }) => `${spec.group}/${name}`);
    return served.flatMap((api) => [api, `${api}/${spec.names?.kind}`]);
  });
}

function template(helm: string, chart: string, release: ChartRelease): ScannedDocument[] {
  const { output, command } = runTool(chart, helm, [
    ...['template', release.name, resolve(chart), `--namespace=${release.namespace ?? 'default'}`, '--include-crds'],
    `--kube-version=${release.kubernetesVersion}.0`,
    `--api-versions=${release.apiVersions.join()}`,
    ...release.values.map((file) => `--values=${file}`),
    ...release.set.map((assignment) => `--set=${assignment}`),
  ]);
  // Helm begins the path with the chart's name, which need not be its directory's.
  return scanWithTemplates(output, command, (source) => join(chart, source.replace(/^[^/]*\//, '')));
}

function chartAt(path: string): string {
  return basename(path) === 'Chart.yaml' ? dirname(path) : path;
}

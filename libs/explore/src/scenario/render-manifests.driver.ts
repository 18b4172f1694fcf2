import type { ApiObject } from '@orrery/api/objects';
import {
  type ChartRelease,
  isChart,
  isKustomization,
  type ManifestDocument,
  readManifestPath,
  renderChart,
  renderKustomization,
} from '@orrery/manifests';
import { ExploreError } from './scenario.ts';

export type ChartOptions = Pick<ChartRelease, 'values' | 'set' | 'kubernetesVersion'>;

/** The objects of charts, kustomizations and plain manifests. Throws `ExploreError` and `ManifestError`. */
export function renderManifests(paths: readonly string[], chart: ChartOptions): ManifestDocument[] {
  if (chart.values.length + chart.set.length > 0 && !paths.some(isChart))
    throw new ExploreError('--values and --set need a Helm chart in --deploy');
  const release = { ...chart, name: 'operator', apiVersions: ['cert-manager.io/v1'] };
  return paths.flatMap((path) => {
    if (isChart(path)) return renderChart(path, release).filter(isInstalled);
    return isKustomization(path) ? renderKustomization(path) : readManifestPath(path);
  });
}

function isInstalled({ object }: ManifestDocument): boolean {
  const hook = (object as ApiObject).metadata.annotations?.['helm.sh/hook'];
  // A simulated Job would do nothing.
  return hook === undefined || (String(hook).includes('install') && !['Job', 'Pod'].includes(object.kind));
}

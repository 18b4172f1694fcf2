import { apiVersionOf } from '@orrery/api/objects';
import { UsageError } from '@orrery/cluster/basics';
import {
  type ChartRelease,
  isChart,
  isKustomization,
  ManifestError,
  renderChart,
  renderKustomization,
} from '@orrery/manifests';
import { type ApiOptions, servedTable } from '../cluster-options/runtime-config.ts';
import { manifestsAt } from '../user-files/manifests-at.driver.ts';
import { withDuplicates } from './duplicates.ts';
import type { CheckedDocument } from './finding.ts';

type ChartFlags = Pick<ChartRelease, 'values' | 'set' | 'apiVersions'>;

/** What one version is given, with the findings that need no API server. */
interface VersionInput {
  readonly api: ApiOptions;
  documents: CheckedDocument[];
  /** The charts that Helm renders only for other versions. */
  readonly failedCharts: CheckedDocument[];
}

/** Each chart and kustomization is installed by itself, so two of them may define the same object. Throws `ManifestError` and `UsageError`. */
export async function readInputs(
  paths: readonly string[],
  apis: readonly ApiOptions[],
  flags: ChartFlags,
): Promise<VersionInput[]> {
  const charts = paths.filter(isChart);
  if (charts.length === 0 && Object.values(flags).flat().length > 0)
    throw new UsageError('--values, --set and --api-versions need a Helm chart');
  const others = paths.filter((path) => !charts.includes(path));
  const files = await manifestsAt(others.filter((path) => !isKustomization(path))).catch(explainNested);
  const documents = [files, ...others.filter(isKustomization).map(renderKustomization)].flatMap(withDuplicates);
  const inputs = apis.map((api): VersionInput => ({ api, documents, failedCharts: [] }));
  for (const chart of charts) addChart(chart, inputs, flags);
  if (inputs.every((input) => input.documents.length === 0))
    throw new UsageError(`${paths.join(', ')}: no objects to check`);
  return inputs;
}

function addChart(path: string, inputs: readonly VersionInput[], flags: ChartFlags): void {
  let failures = 0;
  for (const input of inputs) {
    try {
      input.documents = input.documents.concat(withDuplicates(renderChart(path, releaseFor(input.api, flags))));
    } catch (error) {
      failures += 1;
      if (!(error instanceof ManifestError) || failures === inputs.length) throw error;
      const object = { apiVersion: '', kind: 'Chart', metadata: { name: path } };
      input.failedCharts.push({ object, origin: path, findings: [{ verdict: 'rejected', message: error.message }] });
    }
  }
}

function releaseFor(api: ApiOptions, flags: ChartFlags): ChartRelease {
  const served = servedTable(api);
  const builtIn = new Set(served.all().flatMap((row) => [apiVersionOf(row), `${apiVersionOf(row)}/${row.kind}`]));
  const apiVersions = [...builtIn, ...flags.apiVersions];
  return { ...flags, name: 'release-name', kubernetesVersion: served.release.version, apiVersions };
}

/** Which of a tree's bases, overlays and subcharts are installed is not known. */
function explainNested(error: unknown): never {
  if (error instanceof ManifestError && !error.cause && (isChart(error.origin) || isKustomization(error.origin)))
    throw new UsageError(`${error.origin} is rendered only if you name it: orrery check ${error.origin}`);
  throw error;
}

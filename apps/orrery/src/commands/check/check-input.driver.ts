import { type ApiObject, apiVersionOf, parseApiVersion } from '@orrery/api/objects';
import { UsageError } from '@orrery/cluster/basics';
import { type ApiOptions, servedTable } from '@orrery/cluster/runtime-config';
import {
  type ChartRelease,
  ciValuesOf,
  isChart,
  isKustomization,
  ManifestError,
  type OtherFile,
  type ScannedDocument,
  scanChart,
  scanKustomization,
} from '@orrery/manifests';
import { scanManifestsAt } from '../../command-line/manifests-at.driver.ts';
import type { CheckedDocument } from './finding.ts';

type ChartFlags = Pick<ChartRelease, 'values' | 'set' | 'apiVersions' | 'namespace'> & {
  readonly withCiValues?: boolean;
};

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
  onOtherFile: OtherFile,
): Promise<VersionInput[]> {
  const charts = paths.filter(isChart);
  if (charts.length === 0 && [flags.values, flags.set, flags.apiVersions].flat().length > 0)
    throw new UsageError('--values, --set and --api-versions need a Helm chart');
  if (flags.withCiValues && charts.flatMap(ciValuesOf).length === 0)
    throw new UsageError('--ci-values needs a chart directory with files named ci/*-values.yaml');
  const others = paths.filter((path) => !charts.includes(path));
  const files = await scanManifestsAt(
    others.filter((path) => !isKustomization(path)),
    onOtherFile,
  ).catch(explainNested);
  const documents = [files, ...others.filter(isKustomization).map(scanKustomization)].flatMap(withDuplicates);
  const inputs = apis.map((api): VersionInput => ({ api, documents, failedCharts: [] }));
  for (const chart of charts) {
    const files = flags.withCiValues ? ciValuesOf(chart) : [];
    for (const file of files.length > 0 ? files : [undefined]) addChart(chart, inputs, flags, file);
  }
  if (inputs.every((input) => input.documents.length + input.failedCharts.length === 0))
    throw new UsageError(`${paths.join(', ')}: no objects to check`);
  return inputs;
}

function addChart(path: string, inputs: readonly VersionInput[], given: ChartFlags, valuesFile?: string): void {
  const flags = valuesFile ? { ...given, values: [valuesFile, ...given.values] } : given;
  const marked = (one: CheckedDocument) =>
    valuesFile ? { ...one, valuesFile, origin: `${one.origin}, with ${valuesFile}` } : one;
  let failures = 0;
  for (const input of inputs) {
    try {
      const rendered = withDuplicates(scanChart(path, releaseFor(input.api, flags)));
      input.documents = input.documents.concat(rendered.map(withNameCheck).map(marked));
    } catch (error) {
      failures += 1;
      if (!(error instanceof ManifestError) || (failures === inputs.length && !valuesFile)) throw error;
      const object = { apiVersion: '', kind: 'Chart', metadata: { name: path } };
      input.failedCharts.push(
        marked({ object, origin: path, findings: [{ verdict: 'rejected', message: error.message }] }),
      );
    }
  }
}

/** Helm looks an object up by its name, and by default deletes a hook before it creates it. Argo CD does neither. */
function withNameCheck(document: CheckedDocument): CheckedDocument {
  const { name, generateName, annotations } = (document.object as ApiObject).metadata;
  if (name || !generateName) return document;
  const policy = String(annotations?.['helm.sh/hook-delete-policy'] ?? 'before-hook-creation');
  const verdict = annotations?.['helm.sh/hook'] && policy.includes('before-hook-creation') ? 'rejected' : 'suspect';
  const message = 'helm install needs metadata.name, and not only generateName';
  return { ...document, findings: [...document.findings, { verdict, message }] };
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

/** Warns of each object that an earlier one of `documents` also defines. */
function withDuplicates(documents: readonly ScannedDocument[]): CheckedDocument[] {
  const origins = new Map<string, string>();
  return documents.map((document) => {
    const { apiVersion, kind } = document.object;
    const { namespace, name, annotations } = (document.object as ApiObject).metadata;
    // Helm creates and deletes a hook apart from the release's other objects.
    const key = [parseApiVersion(apiVersion)?.group, kind, namespace, name, annotations?.['helm.sh/hook']]
      .map((part) => (typeof part === 'string' ? part : ''))
      .join('/');
    const earlier = name ? origins.get(key) : undefined;
    origins.set(key, earlier ?? document.origin);
    return { ...document, findings: earlier ? [{ verdict: 'warning', message: `also defined in ${earlier}` }] : [] };
  });
}

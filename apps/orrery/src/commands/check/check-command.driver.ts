import { chosenVersion, featureGateWarnings, type KubernetesVersion } from '@orrery/api/basics';
import { UsageError } from '@orrery/cluster/basics';
import { withoutAbsentApis } from '@orrery/cluster/runtime-config';
import { isChart, ManifestError } from '@orrery/manifests';
import type { Call, Values } from '../../command-line/command.ts';
import { listed, oneOf } from '../../command-line/option-values.ts';
import { releaseOptions } from '../../options/up-options.ts';
import type { checkFlags } from './check-flags.ts';
import { readInputs } from './check-input.driver.ts';
import { checkReport, reportText } from './check-report.ts';
import { checkedVersions } from './checked-versions.ts';
import { type CheckedDocument, verdicts } from './finding.ts';
import { withSuspectReferences } from './suspect-references.ts';
import { checkVersion } from './version-check.ts';

/** Exits with 1 for the findings of `--fail-on`, and with 2 if the input cannot be read. */
export async function check({ values, operands, terminal }: Call<typeof checkFlags>): Promise<void> {
  const failing = listed(values['fail-on'] ?? verdicts.join()).map((verdict) => oneOf('fail-on', verdict, verdicts));
  const shared = {
    ...releaseOptions({ 'feature-gates': values['feature-gates'] }),
    runtimeConfig: listed(values['runtime-config']),
  };
  const apis = checkedVersions(values['kubernetes-version']).map((kubernetesVersion) =>
    withoutAbsentApis({ ...shared, kubernetesVersion }),
  );
  for (const warning of new Set(apis.flatMap(featureGateWarnings))) terminal.warn(warning);
  const { namespace } = values;
  const [paths, valuesFiles] = pathsAndValues(operands, values);
  const chartFlags = {
    namespace,
    withCiValues: values['ci-values'],
    values: valuesFiles,
    set: values.set ?? [],
    apiVersions: listed(values['api-versions'] ?? ''),
  };
  const onOtherFile = (path: string) => terminal.warn(`${path} is no manifest, and was not checked`);
  const inputs = await readInputs(paths, apis, chartFlags, onOtherFile).catch((cause: unknown) => {
    throw cause instanceof ManifestError ? new UsageError(cause.message, { cause }) : cause;
  });

  const results = new Map<KubernetesVersion, CheckedDocument[]>();
  for (const { api, documents, failedCharts } of inputs) {
    terminal.progress(`checking against Kubernetes ${api.kubernetesVersion}`);
    const found = await checkVersion(
      documents.map(({ object }) => object),
      api,
      namespace,
    );
    const checked = documents.map(
      (each, index): CheckedDocument => ({
        ...each,
        findings: each.defect
          ? [{ verdict: 'rejected', message: each.defect }]
          : [...(found[index] ?? []), ...each.findings],
      }),
    );
    results.set(chosenVersion(api), [...failedCharts, ...withSuspectReferences(checked, namespace)]);
  }
  terminal.progress('');
  const report = checkReport(results);
  terminal.result(report, reportText(report, terminal.paint));
  const shown = new Set(report.objects.flatMap(({ findings }) => findings.map(({ verdict }) => verdict)));
  if (!failing.some((verdict) => shown.has(verdict))) return;
  process.exitCode = 1;
  if (values['fail-on'] === undefined && !shown.has('rejected') && !shown.has('dropped'))
    terminal.warn(
      `to accept these findings, add --fail-on ${verdicts.filter((verdict) => !shown.has(verdict)).join()}`,
    );
}

/** `-f` is Helm's after a chart, and otherwise kubectl's. */
function pathsAndValues(operands: readonly string[], { filename = [], values = [] }: Values<typeof checkFlags>) {
  if (operands.length + filename.length === 0)
    throw new UsageError('orrery check takes one PATH to manifests or a chart, as in: orrery check ./chart');
  if (!operands.some(isChart)) return [[...operands, ...filename], values] as const;
  if (filename.length > 0 && values.length > 0)
    throw new UsageError('use either -f or --values for all files, since their order matters');
  return [operands, [...values, ...filename]] as const;
}

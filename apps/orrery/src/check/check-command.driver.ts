import { featureGateWarnings, type KubernetesVersion } from '@orrery/api/basics';
import { UsageError } from '@orrery/cluster/basics';
import { ManifestError } from '@orrery/cluster/manifests';
import { releaseOptions } from '../cluster-options/release-options.ts';
import { withoutAbsentApis } from '../cluster-options/runtime-config.ts';
import type { Call } from '../command-line/command.ts';
import { listed, oneOf } from '../command-line/option-values.ts';
import { manifestsAt } from '../user-files/manifests-at.driver.ts';
import type { checkFlags } from './check-flags.ts';
import { checkReport, reportText } from './check-report.ts';
import { checkedVersions } from './checked-versions.ts';
import { type Finding, verdicts } from './finding.ts';
import { checkVersion } from './version-check.ts';

/** Exits with 1 for the findings of `--fail-on`, and with 2 if the input cannot be read. */
export async function check({ values, operands, terminal }: Call<typeof checkFlags>): Promise<void> {
  const failing = listed(values['fail-on']).map((verdict) => oneOf('fail-on', verdict, verdicts));
  const shared = {
    ...releaseOptions({ 'feature-gates': values['feature-gates'] }),
    runtimeConfig: listed(values['runtime-config']),
  };
  const apis = checkedVersions(values['kubernetes-version']).map((kubernetesVersion) =>
    withoutAbsentApis({ ...shared, kubernetesVersion }),
  );
  for (const warning of new Set(apis.flatMap(featureGateWarnings))) terminal.warn(warning);
  const documents = await manifestsAt(operands).catch((cause: unknown) => {
    throw cause instanceof ManifestError ? new UsageError(cause.message, { cause }) : cause;
  });
  if (documents.length === 0) throw new UsageError(`${operands.join(', ')}: no objects to check`);

  const objects = documents.map(({ object }) => object);
  const results = new Map<KubernetesVersion, Finding[][]>();
  for (const api of apis) {
    terminal.progress(`checking against Kubernetes ${api.kubernetesVersion}`);
    results.set(api.kubernetesVersion, await checkVersion(objects, api));
  }
  terminal.progress('');
  const report = checkReport(documents, results);
  terminal.result(report, reportText(report, terminal.paint));
  if (report.objects.some(({ findings }) => findings.some(({ verdict }) => failing.includes(verdict))))
    process.exitCode = 1;
}

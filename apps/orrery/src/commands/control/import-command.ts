import { featureGateWarnings } from '@orrery/api/basics';
import { UsageError } from '@orrery/cluster/basics';
import { planImport } from '@orrery/control/import';
import { readDumps } from '@orrery/manifests';
import type { Call } from '../../command-line/command.ts';
import { timeoutOf } from '../../command-line/option-values.ts';
import { releaseOptions } from '../../options/up-options.ts';
import type { importFlags } from './control-flags.ts';
import { importReportLines } from './import-report.ts';
import { readCluster } from './read-cluster.ts';
import { newNamedCluster, startCopy } from './start-copy.driver.ts';

/** Starts a named cluster with the objects of a dump or of a running cluster, and reports how it differs. */
export async function importCluster({ values, operands, terminal }: Call<typeof importFlags>): Promise<void> {
  const [name, ...files] = operands;
  const { kubeconfig, context, namespace, 'keep-secrets': keepSecrets, 'keep-webhooks': keepWebhooks } = values;
  if ((kubeconfig === undefined) === (files.length === 0))
    throw new UsageError(
      'give either files or --kubeconfig after the name of the new cluster, as in: orrery import staging dump.json',
    );
  if (context !== undefined && kubeconfig === undefined) throw new UsageError('--context needs --kubeconfig');
  if (namespace !== undefined && kubeconfig === undefined) throw new UsageError('--namespace needs --kubeconfig');
  const release = releaseOptions(values);
  for (const warning of featureGateWarnings(release)) terminal.warn(warning);
  const timeoutMs = timeoutOf(values);
  const target = await newNamedCluster(name, 'import', terminal);
  const live =
    kubeconfig === undefined ? undefined : await readCluster({ kubeconfig, context, namespace }, timeoutMs, terminal);
  const dump = await readDumps(files);
  const input = live ?? dump;
  const skipped = [...(live?.skipped.keys() ?? [])];
  const { snapshot, report } = planImport(
    input.sources,
    { ...release, partial: true, keepSecrets, keepEnv: values['keep-env'], keepWebhooks },
    input,
  );
  const { kubernetesVersion } = report;
  const options = {
    ...release,
    kubernetesVersion,
    runStrict: values['run-strict'],
    imported: true,
    addOns: true,
  };
  const subject = kubeconfig === undefined ? files.join(', ') : `the cluster of ${context ?? kubeconfig}`;
  const origin = { kind: 'import', user: 'kubernetes-admin', subject };
  const { value, lines } = await startCopy(target, { ...snapshot, origin }, options, timeoutMs, terminal);
  terminal.result(
    { ...value, report: { ...report, skipped } },
    ...importReportLines(report, dump.otherFiles),
    ...lines,
  );
}

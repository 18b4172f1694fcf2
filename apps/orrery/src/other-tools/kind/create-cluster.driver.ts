import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { chosenVersion } from '@orrery/api/basics';
import { HttpApiClient, readKubeconfigFile } from '@orrery/client';
import { errorMessage, parseDuration, SystemTimers } from '@orrery/runtime';
import { upAsStep } from '../../commands/up/up-command.driver.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions, updateRecord } from '../../data-directory/record-file.driver.ts';
import { writeRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { checkUserKubeconfig } from '../../host/kubeconfig/user-kubeconfig.driver.ts';
import { quoted } from '../../terminal/quoted.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { type KindCall, KindError } from './kind-call.ts';
import { reserveKindCluster } from './kind-clusters.driver.ts';
import { type KindConfig, parseKindConfig } from './kind-config.ts';
import { usesDocker } from './kind-flags.ts';
import { addKindContext, kubeconfigToChange } from './kind-kubeconfig.driver.ts';
import { createStandardClass, markNode } from './kind-objects.ts';
import { type KindPlan, planKindCluster } from './plan-kind-cluster.ts';

/** Returns when all nodes are Ready, with or without `--wait`. */
export async function createKindCluster(call: KindCall): Promise<void> {
  const { flags, script, terminal } = call;
  try {
    const plan = planKindCluster(await readConfig(flags.config), flags, script.flags, process.getuid?.() === 0);
    checkUserKubeconfig(kubeconfigToChange(flags.kubeconfig));
    await create(plan, call);
    const file = flags.kubeconfig ? ` --kubeconfig ${quoted(flags.kubeconfig)}` : '';
    terminal.note(`You can now use your cluster with:\n\nkubectl cluster-info --context kind-${plan.name}${file}`);
  } catch (cause) {
    throw new KindError(`failed to create cluster: ${errorMessage(cause)}`, { cause });
  }
}

async function readConfig(file: string | undefined): Promise<KindConfig> {
  if (!file) return {};
  const bytes = await (file === '-' ? buffer(process.stdin) : readFile(file)).catch((cause: unknown) => {
    throw new KindError(`error reading file: ${errorMessage(cause)}`, { cause });
  });
  return parseKindConfig(bytes);
}

async function create(plan: KindPlan, call: KindCall): Promise<void> {
  const { flags, script, terminal } = call;
  const cluster = await reserveKindCluster(
    plan.name,
    plan.nodes.map(({ name }) => name),
  );
  const { layout, ...note } = cluster;
  terminal.note(`Creating cluster "${plan.name}" ...`);
  for (const warning of plan.warnings) terminal.warn(warning);
  try {
    await writeRunChoice(layout.root, script.runChoice());
    await start(layout, plan, terminal);
    await configure(layout, plan, terminal);
    if (parseDuration(flags.wait ?? '0s')) terminal.note(` ✓ Waiting ≤ ${flags.wait} for control-plane = Ready ⏳`);
    await updateRecord(layout.root, { kind: { ...note, isCreated: true } });
    await addKindContext(cluster, call);
  } catch (error) {
    if (!flags.retain) await (await import('./delete-cluster.ts')).deleteNodes(cluster, terminal);
    throw error;
  }
}

async function start(layout: Cluster, { flags }: KindPlan, terminal: Terminal): Promise<void> {
  await upAsStep({ ...flags, name: layout.name }, terminal);
  const options = lastOptions(layout);
  const isSimulated = options?.containers === 'simulated';
  const mode = `Kubernetes ${chosenVersion(options ?? {})}, ${isSimulated ? 'simulated nodes' : 'real containers'}${usesDocker(flags) ? ', in Docker' : ''}`;
  terminal.note(` ✓ Starting control-plane 🕹️ (Orrery cluster ${layout.name}: ${mode})`);
  if (isSimulated && flags['proxy-mode'])
    terminal.warn('networking.kubeProxyMode is ignored: simulated nodes have no kube-proxy');
}

async function configure({ kubeconfig }: Cluster, { nodes, flags }: KindPlan, terminal: Terminal): Promise<void> {
  const api = new HttpApiClient(readKubeconfigFile(kubeconfig), new SystemTimers());
  try {
    await createStandardClass(api, flags['like-kind'] !== undefined);
    terminal.note(' ✓ Installing StorageClass 💾');
    for (const node of nodes) await markNode(api, node);
    if (nodes.some(({ role }) => role === 'worker')) terminal.note(' ✓ Joining worker nodes 🚜');
  } finally {
    api.close();
  }
}

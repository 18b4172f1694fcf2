import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  ClusterRole,
  ClusterRoleBinding,
  CustomResourceDefinition,
  Deployment,
  Lease,
  Namespace,
} from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { runProgram } from '../../../tools/bench/cluster/child-process.ts';
import { operatorName, type Version } from './operator-versions.ts';
import { BackupPlan, planIn, SteadyWriter } from './steady-writer.ts';

/** A cluster, and a way to run the operator's instances on it. */
export interface Site {
  readonly api: ApiClient;
  readonly kubeconfig: string;
  /** For the manifests' Deployment, if they have one. */
  image?(version: Version): string;
  /** Called after that version's manifests were applied. Resolves when two instances of it run, and no others. */
  roll(version: Version): Promise<void>;
  /** Ends the leader without warning. */
  killLeader(): Promise<void>;
}

const timeoutMs = 90_000;
const home = { namespace: operatorName, name: operatorName };

export const kubectlOf =
  (kubeconfig: string) =>
  (...args: string[]) =>
    runProgram('kubectl', [`--kubeconfig=${kubeconfig}`, `--cache-dir=${kubeconfig}.cache`, ...args]);

/** Installs the scaffold, upgrades it, fails it over and uninstalls it, all under steady writes. Throws if anything is stranded. */
export async function liveOperatorLife(project: string, site: Site): Promise<void> {
  const { api, kubeconfig } = site;
  const writer = new SteadyWriter(api);
  const deploy = async (version: Version): Promise<void> => {
    const args = [join(project, `dist-${version}/main.js`), 'manifests', ...(site.image ? [site.image(version)] : [])];
    writeFileSync(join(project, 'manifests.yaml'), await runProgram(process.execPath, args));
    await kubectlOf(kubeconfig)('apply', '-f', join(project, 'manifests.yaml'));
    await site.roll(version);
  };
  const phase = async (work: () => Promise<unknown>, check: () => Promise<void>): Promise<void> => {
    const before = writer.acknowledged;
    writer.start();
    await work().finally(() => writer.stop());
    assert.ok(writer.acknowledged > before, 'nothing was written meanwhile');
    await eventually(check);
  };
  const holder = async () => (await api.get(Lease, home))?.spec.holderIdentity;

  await phase(
    () => deploy(1),
    () => checkReconciled(api, 1),
  );
  await phase(
    () => deploy(2),
    () => checkReconciled(api, 2),
  );
  await eventually(async () =>
    assert.match((await api.get(planIn('v2'), { namespace: 'default', name: 'old' }))?.spec.image ?? '', /^tar:/),
  );
  const failOver = async (): Promise<void> => {
    const leader = await holder();
    await site.killLeader();
    await eventually(async () => assert.ok(![leader, ''].includes(await holder()), 'nobody has taken over'));
  };
  await phase(failOver, () => checkReconciled(api, 2));
  const env = { ...process.env, KUBECONFIG: kubeconfig, KUBECACHEDIR: `${kubeconfig}.cache` };
  await phase(
    () => runProgram('timeout', ['180', 'npm', 'run', 'undeploy'], { cwd: project, env }),
    () => checkRemoved(api),
  );
}

async function checkReconciled(api: ApiClient, version: Version): Promise<void> {
  const name = version === 1 ? 'backup-plan' : 'plans';
  const plans = (await api.list(BackupPlan)).items;
  assert.ok(plans.some(({ metadata }) => metadata.name === 'old'));
  for (const { metadata } of plans)
    assert.equal(`${metadata.finalizers} ${metadata.deletionTimestamp}`, `example.org/${name} undefined`);
  const children = (await api.list(Deployment, { namespace: 'default' })).items.map(({ metadata, spec }) => {
    const appliers = metadata.managedFields
      ?.filter(({ operation }) => operation === 'Apply')
      .map(({ manager }) => manager);
    return `${metadata.name} ${spec.template.spec?.containers[0]?.image} ${metadata.annotations?.since} ${appliers}`;
  });
  const wanted = plans.flatMap(({ metadata, spec }) =>
    version === 1
      ? [`${metadata.name} ${spec.image} 1 ${name}`, `${metadata.name}-spare ${spec.image} undefined ${name}`]
      : [`${metadata.name} ${spec.image} undefined ${name}`],
  );
  assert.equal(children.sort().join('\n'), wanted.sort().join('\n'));
}

async function checkRemoved(api: ApiClient): Promise<void> {
  const lists = [
    api.list(Deployment, { namespace: 'default' }),
    ...[CustomResourceDefinition, Namespace, ClusterRole, ClusterRoleBinding].map((type) => api.list(type)),
  ];
  const [children, ...others] = (await Promise.all(lists)).map(({ items }) =>
    items.map(({ metadata }) => metadata.name),
  );
  assert.equal([...(children ?? []), ...others.flat().filter((name) => name.includes('backup'))].join(), '');
}

/** Rejects with the last failure. */
export async function eventually(check: () => Promise<void>): Promise<void> {
  for (const end = performance.now() + timeoutMs; ; await sleep(200)) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > end) throw error;
    }
  }
}

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { Deployment, Lease } from '@orrery/api';
import { startCluster } from '@orrery/testing';
import { deployment } from '../support/deployment.fixture.ts';
import { repository, run } from '../support/orrery-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-flags-'));
const kubeconfig = join(folder, 'config');
const program = (name: string) => join(repository, `apps/orrery/dist/programs/${name}.js`);
const end = new AbortController();
afterAll(() => {
  end.abort();
  rmSync(folder, { recursive: true });
});

it("runs scheduler and controller manager as programs, by upstream's flags", async () => {
  const services = ['storage', 'apiserver', 'container-runtime', 'kubelet'] as const;
  const cluster = await startCluster({ services, time: 'real', https: true });
  writeFileSync(kubeconfig, cluster.kubeconfig ?? '');
  const children = [
    [program('scheduler'), '--kubeconfig', kubeconfig, '--leader-elect=false'],
    [program('controller-manager'), `--kubeconfig=${kubeconfig}`, '--leader-elect', '--cluster-cidr=10.244.0.0/16'],
  ].map((args) => spawn(process.execPath, args, { stdio: 'ignore', signal: end.signal }));
  const exits = Promise.all(children.map((child) => once(child, 'exit')));
  try {
    await cluster.api.create(Deployment, deployment('web', 2));
    await cluster.waitForAll(Deployment, ([web]) => web?.status.availableReplicas === 2);
    const { items } = await cluster.api.list(Lease, { namespace: 'kube-system' });
    const names = items.map(({ metadata }) => metadata.name);
    expect(names.filter((name) => name.startsWith('kube-'))).toEqual(['kube-controller-manager']);
  } finally {
    for (const child of children) child.kill();
    await exits;
    await cluster.close();
  }
});

it.each([
  ['--kubeconfg=x', "Unknown option '--kubeconfg'"],
  ['--kubeconfig=/no/such/file', '/no/such/file'],
])('refuses %s by name', async (flag, text) => {
  const outcome = await run(process.execPath, [program('scheduler'), flag]);
  expect(outcome).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(text) });
});

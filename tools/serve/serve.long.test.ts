/** @needs nats-server */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { UnitStatus } from '@orrery/cluster';
import { askAdmin } from '../../apps/orrery/src/channels/admin/admin-socket.driver.ts';
import { eventually } from '../../test/support/eventually.ts';
import { CommandLineCluster, repository, withoutAddOns } from '../../test/support/orrery-command.ts';
import { serveArguments } from './serve-arguments.ts';

describe('nx serve [ordered]', () => {
  const cluster = new CommandLineCluster();
  // Other tests read the checkout's sources, so a copy is edited.
  const workspace = mkdtempSync(join(tmpdir(), 'orrery-serve-'));
  const project = join(workspace, 'scheduler');
  const original = readFileSync(join(repository, 'apps/scheduler/src/main.ts'), 'utf8');
  const edit = (firstLine: string) => writeFileSync(join(project, 'src/main.ts'), `${firstLine}\n${original}`);
  let child: ChildProcess;
  let output = '';

  function serve(...args: string[]): void {
    output = '';
    child = spawn(process.execPath, [...serveArguments(project), ...args], { cwd: repository });
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', (text) => {
        output += text;
      });
  }

  /** Also forgets what was printed so far. */
  async function printed(...texts: string[]): Promise<void> {
    await eventually(texts.join(', '), async () => {
      for (const text of texts) expect(output).toContain(text);
      return true;
    });
    output = '';
  }

  async function scheduler(): Promise<UnitStatus | undefined> {
    const units = await askAdmin(join(cluster.data, 'run/orrery.sock'), ['status']);
    return units.find(({ instance }) => instance === 'scheduler-1');
  }

  async function expectOwnBuild(): Promise<void> {
    expect(await scheduler()).toMatchObject({ healthy: true, version: expect.not.stringContaining('nx serve') });
    expect(existsSync(join(cluster.data, 'run/serve-scheduler'))).toBe(false);
  }

  beforeAll(() => {
    cpSync(join(repository, 'apps/scheduler/src'), join(project, 'src'), { recursive: true });
    symlinkSync(join(repository, 'node_modules'), join(workspace, 'node_modules'));
  });

  afterAll(async () => {
    child.kill('SIGKILL');
    await cluster.remove();
    rmSync(workspace, { recursive: true });
  });

  it('says how to start a cluster when none is running', async () => {
    serve('--data', cluster.data);
    expect(await once(child, 'close')).toEqual([1, null]);
    expect(output).toContain(`orrery up --data ${cluster.data} --processes`);
  });

  it("passes other flags to the service, and exits with the service's code [long]", async () => {
    serve('--leader-elect=false');
    expect(await once(child, 'close')).toEqual([2, null]);
    expect(output).toContain('--kubeconfig is missing');
  });

  it("runs the sources in place of the cluster's instance, and shows its log", async () => {
    const without = withoutAddOns('controller-manager', 'kubelet', 'container-runtime');
    await cluster.up('--processes', '--containers=simulated', ...without);
    edit("console.log('first edition');");
    serve('--data', cluster.data);
    await printed('first edition', 'became leader', 'runs from the sources');
    expect(await scheduler()).toMatchObject({ healthy: true, version: expect.stringContaining('nx serve') });
  });

  it('keeps the process after a syntax error [long]', async () => {
    const before = await scheduler();
    edit('const = 1;');
    await printed('src/main.ts:1:6', 'the build failed');
    expect(await scheduler()).toMatchObject({ healthy: true, processId: before?.processId });
  });

  it('shows a crash at the start, and returns to the previous build [long]', async () => {
    edit("throw new Error('planted');");
    await printed('Error: planted', 'src/main.ts:1:7', 'runs its previous build', 'first edition');
  });

  it('restarts the instance after the next edit', async () => {
    edit("console.log('second edition');");
    await printed('second edition', 'runs from the sources');
  });

  it("restores the cluster's own build when it is killed", async () => {
    child.kill('SIGKILL');
    await eventually("the cluster's own build", () => expectOwnBuild().then(() => true));
  });

  it("restores the cluster's own build before it exits on SIGTERM [long]", async () => {
    serve('--data', cluster.data);
    await printed('runs from the sources');
    child.kill('SIGTERM');
    expect(await once(child, 'close')).toEqual([0, null]);
    await expectOwnBuild();
  });
});

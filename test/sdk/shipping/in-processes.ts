import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { UpstreamControlPlane } from '../../../tools/bench/upstream/upstream-control-plane.ts';
import { eventually, kubectlOf, liveOperatorLife } from './operator-life.ts';
import { buildVersions, operatorName, type Version } from './operator-versions.ts';

interface Instance {
  readonly process: ChildProcess;
  readonly exit: Promise<unknown>;
  log: string;
}

/** The life of a copy of the installed scaffold on upstream's control plane. Its instances are processes with the token of its ServiceAccount. */
export async function liveOnUpstream(scaffold: string, folder: string): Promise<void> {
  const project = join(folder, 'project');
  mkdirSync(project, { recursive: true });
  for (const name of ['src', 'package.json', 'tsconfig.json'])
    cpSync(join(scaffold, name), join(project, name), { recursive: true });
  symlinkSync(join(scaffold, 'node_modules'), join(project, 'node_modules'));
  await buildVersions(project, false);
  const plane = await UpstreamControlPlane.start(folder);
  const api = new HttpApiClient(plane.access, new SystemTimers());
  const { kubeconfig } = plane.files;
  const instances: Instance[] = [];
  const living = () => instances.filter(({ process }) => !process.killed);
  const stop = async ({ process, exit }: Instance, signal: NodeJS.Signals) => {
    process.kill(signal);
    return exit;
  };
  const roll = async (version: Version): Promise<void> => {
    const old = living();
    const account = await accountKubeconfig(kubeconfig);
    const started = [1, 2].map(() => startInstance(join(project, `dist-${version}/main.js`), account));
    instances.push(...started);
    for (const one of started) await eventually(async () => assert.match(one.log, /operator started/));
    for (const one of old) await stop(one, 'SIGTERM');
  };
  const killLeader = async (): Promise<void> => {
    const leader = living().find(({ log }) => log.includes('became leader'));
    assert.ok(leader);
    await stop(leader, 'SIGKILL');
  };
  try {
    const controllers = 'garbagecollector,namespace,serviceaccount';
    plane.run('kube-controller-manager', { kubeconfig, controllers, 'secure-port': '0', 'leader-elect': 'false' });
    await liveOperatorLife(project, { api, kubeconfig, roll, killLeader });
  } catch (error) {
    throw new Error(`${error}\n${instances.map(({ log }) => log.slice(-1500)).join('\n')}`, { cause: error });
  } finally {
    for (const one of instances) await stop(one, 'SIGKILL');
    api.close();
    await plane[Symbol.asyncDispose]();
  }
}

function startInstance(main: string, KUBECONFIG: string): Instance {
  const child = spawn(process.execPath, [main], { env: { KUBECONFIG }, stdio: ['ignore', 'pipe', 'pipe'] });
  const instance = { process: child, exit: once(child, 'exit'), log: '' };
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (text) => {
      instance.log += text;
    });
  return instance;
}

async function accountKubeconfig(admin: string): Promise<string> {
  const kubectl = kubectlOf(admin);
  const config = JSON.parse(await kubectl('config', 'view', '--raw', '-o', 'json'));
  config.users[0].user = { token: (await kubectl('create', 'token', '-n', operatorName, operatorName)).trim() };
  writeFileSync(`${admin}.account`, JSON.stringify(config));
  return `${admin}.account`;
}

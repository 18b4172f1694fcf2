/** @needs nats-server */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { natsServerConfiguration } from '@orrery/nats-server';
import { freePort } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { repository, run } from '../support/orrery-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-live-'));
const program = [join(repository, 'apps/orrery/dist/programs/storage.js'), join(folder, 'storage.json')];
const children: ChildProcess[] = [];
const write = (name: string, content: object) => writeFileSync(join(folder, name), JSON.stringify(content));

afterAll(async () => {
  for (const child of children) if (child.kill('SIGKILL')) await once(child, 'exit');
  rmSync(folder, { recursive: true });
});

it('a service that NATS rejects is not Ready, until its live file has the new login', async () => {
  const [port, probePort] = [await freePort(), await freePort()];
  const accept = (name: string) => {
    const users = [{ name, password: `of ${name}`, publish: ['>'], subscribe: ['>'] }];
    writeFileSync(join(folder, 'nats.conf'), natsServerConfiguration({ port, storeFolder: folder, users }));
  };
  const logIn = (login: string) => write('storage.live.json', { login, password: `of ${login}` });
  const readiness = async () => (await fetch(`http://127.0.0.1:${probePort}/readyz/service`)).text();
  const bus = { servers: [`127.0.0.1:${port}`], user: 'storage', login: '$(live:login)', password: '$(live:password)' };
  const settings = { member: 'storage-1', members: ['storage-1'] };
  write('storage.json', {
    cluster: 'test',
    instance: 'storage-1',
    folder: join(folder, 'data'),
    probePort,
    bus,
    settings,
  });
  expect(await run(process.execPath, program)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('storage.live.json is missing'),
  });

  accept('storage');
  logIn('storage');
  const nats = spawn('nats-server', ['--config', join(folder, 'nats.conf')], { stdio: 'ignore' });
  children.push(nats, spawn(process.execPath, program, { stdio: 'ignore' }));
  await eventually('it is ready', async () => (await readiness()) === 'ok');
  accept('storage@1');
  nats.kill('SIGHUP');
  await eventually('it is rejected', async () => (await readiness()).includes('NATS rejects its credentials'));
  logIn('storage@1');
  await eventually('it is ready again', async () => (await readiness()) === 'ok');
});

/** @needs nats-server, promtool */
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

const folder = mkdtempSync(join(tmpdir(), 'orrery-nats-exporter-'));
const children: ChildProcess[] = [];

function start(program: string, ...args: string[]): ChildProcess {
  const child = spawn(program, args, { stdio: 'ignore' });
  children.push(child);
  return child;
}

async function kill(child: ChildProcess): Promise<void> {
  if (child.kill('SIGKILL')) await once(child, 'exit');
}

afterAll(async () => {
  await Promise.all(children.map(kill));
  rmSync(folder, { recursive: true });
});

it("a deployment's NATS exporter serves the servers that it was given, and reports a dead one", async () => {
  const [httpPort, port] = [await freePort(), await freePort()];
  const users = [{ name: 'nobody', password: 'secret', publish: ['a'], subscribe: ['a'] }];
  writeFileSync(join(folder, 'nats.conf'), natsServerConfiguration({ port: 0, httpPort, storeFolder: folder, users }));
  const nats = start('nats-server', '--config', join(folder, 'nats.conf'));
  const orrery = join(repository, 'apps/orrery/bin/orrery.js');
  start(process.execPath, orrery, 'nats-exporter', String(port), `127.0.0.1:${httpPort}`);
  const scrape = (host = '127.0.0.1') => fetch(`http://127.0.0.1:${port}/metrics/${host}`);
  const isEnabled = /^jetstream_server_jetstream_disabled\{.*server_name="orrery".*\} 0$/m;
  await eventually('NATS is scraped', async () => isEnabled.test(await (await scrape()).text()));

  const input = await (await scrape()).text();
  expect(input).toMatch(/^gnatsd_varz_connections\{server_id="N\w+"\} 0$/m);
  expect((await run('promtool', ['check', 'metrics'], { input })).stderr).not.toContain('parsing error');
  expect((await scrape('localhost')).status).toBe(404);
  await kill(nats);
  expect((await scrape()).status).toBe(503);
});

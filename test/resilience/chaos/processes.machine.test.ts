import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { eventually } from '../../support/eventually.ts';
import { CommandLineCluster, repository, succeeded, withoutAddOns } from '../../support/orrery-command.ts';

describe('orrery chaos against processes', () => {
  const cluster = new CommandLineCluster();
  const inData = (name: string) => join(cluster.data, name);
  const chaos = (...words: string[]) => cluster.orrery('chaos', ...words, '--bus-file', inData('orrery-bus.json'));
  const activeFaults = async () => JSON.parse(succeeded(await chaos('list', '--json'))).faults;

  /** What an operator of services elsewhere writes, here for a user of this cluster's broker. */
  function writeBusFile(user: string): void {
    const { cluster: name, bus } = JSON.parse(readFileSync(inData('run/scheduler-1.json'), 'utf8'));
    const users = readFileSync(inData('nats/nats-server.conf'), 'utf8');
    const [, password] = new RegExp(`user: "${user}", password: "([^"]+)"`).exec(users) ?? [];
    const instances = {
      storage: ['storage-1'],
      apiserver: ['apiserver-1'],
      // As for the pods of a Deployment, the name is discovered.
      scheduler: [user === 'orrery' ? 'unknown' : 'scheduler-1'],
      kubelet: ['node-1'],
    };
    writeFileSync(
      inData(`${user}-bus.json`),
      JSON.stringify({ cluster: name, bus: { ...bus, user, password }, instances }),
    );
  }

  beforeAll(async () => {
    await cluster.up('--containers', 'simulated', '--processes', '--node-processes=separate', ...withoutAddOns());
    for (const user of ['orrery', 'kubelet-node-1']) writeBusFile(user);
  });
  afterAll(() => cluster.remove());

  it('is refused to a user who is no administrator', async () => {
    const file = inData('kubelet-node-1-bus.json');
    const { exitCode, stderr } = await cluster.orrery(
      'chaos',
      'inject',
      'cut',
      'service=scheduler',
      '--bus-file',
      file,
    );
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('may not use orrery.chaos.scheduler.scheduler-1')]);
    expect(await activeFaults()).toEqual([]);
  });

  it('ends a fault whose command was killed [long]', async () => {
    const words = [
      'chaos',
      'inject',
      'cut',
      'service=scheduler',
      'duration=10s',
      '--bus-file',
      inData('orrery-bus.json'),
    ];
    const command = spawn(process.execPath, [join(repository, 'apps/orrery/bin/orrery.js'), ...words]);
    await once(command.stdout, 'data');
    command.kill('SIGKILL');
    expect(await activeFaults()).toMatchObject([{ instance: 'scheduler-1' }]);
    await eventually('the fault has ended', async () => (await activeFaults()).length === 0);
  });

  it('says Failed of a paused API server where no write may wait, and writes the report [long]', async () => {
    const faults = [{ kind: 'pause', service: 'apiserver', duration: '6s' }];
    const spec = { question: 'Do writes go on?', faults, probes: [{ kind: 'writes', tolerate: '1s' }] };
    writeFileSync(inData('paused.json'), JSON.stringify({ metadata: { name: 'paused' }, spec }));
    const { exitCode, stdout } = await chaos('run', inData('paused.json'), '--report', inData('report.html'));
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/^Failed: .* with 1s tolerated/m)]);
    expect(readFileSync(inData('report.html'), 'utf8')).toContain('apiserver-1: does not answer');
  });

  it.each(['power-cut', 'api-errors'])('passes %s, through the launcher [1 of experiments]', async (name) => {
    const { verdict, rounds } = JSON.parse(succeeded(await cluster.orrery('chaos', 'run', name, '--json')));
    expect([verdict, rounds[0].strikes > 0]).toEqual(['Passed', true]);
  });
});

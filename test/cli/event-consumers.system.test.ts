/** @needs nats-server */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, expect, it } from '@jest/globals';
import { share } from '../../tools/test/variations.ts';
import { eventually } from '../support/eventually.ts';
import { CommandLineCluster, repository, succeeded } from '../support/orrery-command.ts';

const services = {
  boss: `boss((client) => {
    if (isFixed()) return;
    client.emit('jobs.rated', { name: 'new' });
    for (const name of ['bad', 'flaky', 'hang', 'last']) client.emit('jobs.queued', { name });
  })`,
  clerk: `worker('clerk', (job, { sequence }) => {
    if (job === 'bad' || (job === 'flaky' && !isFixed())) throw new Error('cannot do ' + job);
    appendFileSync(new URL('handled', import.meta.url), job + sequence + ' ');
  }, { deliveriesMax: 1 })`,
  idler: `worker('idler', (job) => job === 'hang' && new Promise(() => {}), { ackWaitMs: 2000 })`,
};

let cluster: CommandLineCluster;
afterEach(() => cluster.remove());

function serviceFlag(name: keyof typeof services): string {
  const file = join(cluster.data, `${name}.mjs`);
  writeFileSync(
    file,
    `import { appendFileSync, existsSync } from 'node:fs';
    import { boss, worker } from ${JSON.stringify(pathToFileURL(join(repository, 'test/support/job-services.ts')))};
    const isFixed = () => existsSync(new URL('fixed', import.meta.url));
    export default ${services[name]};`,
  );
  return `--service=${file}`;
}

const attempt = (line: string) => cluster.orrery(...line.split(' '));
const orrery = async (line: string) => succeeded(await attempt(line));

async function launcherMetrics(): Promise<string> {
  await orrery(`monitoring ${join(cluster.data, 'monitoring')}`);
  const { port, token } = JSON.parse(readFileSync(join(cluster.data, 'monitoring.json'), 'utf8'));
  const headers = { authorization: `Bearer ${token}` };
  return (await fetch(`http://127.0.0.1:${port}/instances/launcher/metrics`, { headers })).text();
}

const modes = share(['--bus=nats', '--bus=memory', '--processes'], 1);

it.each(modes)(
  'commands show backlogs, replay dead letters, delete a consumer and acknowledge a loss, with %s',
  async (mode) => {
    cluster = new CommandLineCluster();
    const flags = [
      mode,
      '--containers=simulated',
      '--without=dashboard,scheduler',
      serviceFlag('boss'),
      serviceFlag('clerk'),
    ];
    await cluster.up(...flags, serviceFlag('idler'));
    const table = /clerk +jobs +running +0 +2 +idle\s+idler +jobs +running +2 +0 +jobs.queued #4 for/;
    await eventually('status shows both consumers, and passes', async () => table.test(await orrery('status --check')));
    expect(await orrery('why')).toContain('clerk has 2 dead letters from jobs');
    expect(await attempt('status --json')).toMatchObject({
      stdout: expect.stringContaining('2 dead letters'),
      stderr: expect.not.stringContaining('dead letters'),
    });
    expect(await launcherMetrics()).toContain('orrery_events_backlog{consumer="idler",stream="jobs"} 2');

    writeFileSync(join(cluster.data, 'fixed'), '');
    expect(await attempt('events replay clerk')).toMatchObject({
      exitCode: 1,
      stdout: '#1 jobs.queued failed: cannot do bad\n#2 jobs.queued handled\n',
    });
    expect(readFileSync(join(cluster.data, 'handled'), 'utf8')).toBe('hang4 last5 flaky3 ');
    expect(await orrery('events events.clerk-dead')).toMatch(
      /^#1 .*"bad"} \(was #2, failed at \S+Z: cannot do bad\)\n$/,
    );

    await orrery('stop idler-1');
    expect(await orrery('status')).toMatch(/idler +jobs +down +2 /);
    expect((await attempt('events delete-consumer idler jobs')).stderr).toContain('idler still consumes jobs');
    if (mode === '--bus=memory') return;

    await cluster.down();
    const block = join(cluster.data, 'nats/jetstream/jetstream/$G/streams/orrery_events_clerk-dead/msgs/1.blk');
    writeFileSync(block, readFileSync(block, 'latin1').replace('bad', 'bat'), 'latin1');
    await cluster.up(...flags);
    expect(await attempt('status --check')).toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(/lost events from #1 to #1; .* orrery events acknowledge-loss clerk-dead/),
    });
    expect(await orrery('events acknowledge-loss clerk-dead')).toContain('from #1 to #1');
    await eventually('status passes', async () => (await orrery('status --check')).includes('healthy'));
    expect(await orrery('status')).toMatch(/idler +jobs +abandoned +2 /);
    expect(await orrery('events delete-consumer idler jobs')).toContain('with a backlog of 2');
    expect(await orrery('status')).not.toContain('idler');
  },
  300_000,
);

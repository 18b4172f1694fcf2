import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import { orreryScript, User } from '../../support/command-user.ts';
import { eventually } from '../../support/eventually.ts';
import { withoutAddOns } from '../../support/orrery-command.ts';
import { ProcessCluster } from '../../support/process-cluster.ts';

jest.setTimeout(300_000);

const cluster = new ProcessCluster();
const user = new User();
const inject = (...words: string[]) => user.start(orreryScript, 'chaos', 'inject', ...words, '--data', cluster.data);
const nats = () => cluster.unit('nats-2');
const write = () =>
  eventually('a write succeeds', async () => {
    return !!(await cluster.api.create(ConfigMap, { metadata: { namespace: 'default', generateName: 'write-' } }));
  });

/** The cluster accepts writes during the fault, and the server recovers after it. */
async function during(kind: string, hasEffect: () => Promise<boolean>): Promise<void> {
  const fault = inject(kind, 'instance=nats-2', 'duration=10m');
  await fault.prints(/begins: nats-2/);
  await eventually(`${kind} has its effect`, hasEffect);
  await write();
  expect((await fault.stop('SIGINT')).stdout).toContain(`${kind} is over: 1 struck`);
  await cluster.allHealthy();
  expect(await hasEffect()).toBe(false);
}

beforeAll(() =>
  cluster.up(
    '--topology=ha',
    ...withoutAddOns('scheduler', 'kubelet', 'container-runtime'),
    '--controller-manager-port=0',
  ),
);
afterAll(async () => {
  await user.leave();
  await cluster.remove();
});

describe('a fault of a NATS server', () => {
  it('pause freezes its process', async () => {
    await during('pause', async () =>
      /^State:\s+T/m.test(readFileSync(`/proc/${(await nats()).processId}/status`, 'utf8')),
    );
  });

  it('cut closes its routes', async () => {
    const monitor = async () => {
      const sockets = await user.run('ss', '-Hltnp');
      const own = sockets.split('\n').filter((line) => line.includes(`pid=${pid},`));
      return Promise.any(own.map(async (line) => (await fetch(`http://${/127.0.0.1:\d+/.exec(line)}/routez`)).json()));
    };
    let pid = 0;
    await during('cut', async () => {
      pid = (await nats()).processId;
      return ((await monitor()) as { num_routes: number }).num_routes === 0;
    });
  });

  it('disk-full fails its writes', async () => {
    await during('disk-full', async () => {
      await write();
      // No write reaches it while its routes are still closed after a cut.
      const hasFailed = readFileSync(join(cluster.data, 'logs/orrery.log'), 'utf8').includes('file too large');
      return hasFailed && (await nats()).message.includes('disk is full');
    });
  });

  it('kill is followed by a restart', async () => {
    const { processId } = await nats();
    expect((await inject('kill', 'instance=nats-2').ended).stdout).toContain('kill is over: 1 struck');
    await cluster.allHealthy();
    expect((await nats()).processId).not.toBe(processId);
  });

  it('disk-corrupt damages its copy of the registry log where no event is stored, and says so', async () => {
    await write();
    const { processId } = await nats();
    const { stdout, stderr } = await inject('disk-corrupt', 'instance=nats-2', 'damage=truncate').ended;
    expect(stdout).toMatch(/is over: 1 struck: truncated .*\.blk from/);
    expect(stderr).toContain('has damaged the registry log');
    expect(stderr).not.toContain('not healthy');
    await write();
    await cluster.allHealthy();
    expect((await nats()).processId).not.toBe(processId);
  });

  it('is rejected for other kinds', async () => {
    expect((await inject('clock', 'service=nats').ended).stderr).toContain('NATS takes kill, crash-loop, pause');
  });
});

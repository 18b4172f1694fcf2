/**
 * @needs linux, nats-server, kubectl
 * @ordered
 * @alone
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { isLong } from '../../../tools/test/variations.ts';
import { eventually } from '../../support/eventually.ts';
import { CommandLineCluster, succeeded, withoutAddOns } from '../../support/orrery-command.ts';

jest.setTimeout(180_000);

const cluster = new CommandLineCluster();
const responses = join(cluster.data, 'responses');
const orrery = (line: string) => cluster.orrery(...line.split(' '));
const untilHealthy = () => eventually('all is healthy', async () => (await orrery('status --check')).exitCode === 0);
let processIds: Record<string, number>;

function serviceFlag(name: string, call: string): string {
  const file = join(cluster.data, `${name}.mjs`);
  const fixture = new URL('tellers.fixture.ts', import.meta.url);
  writeFileSync(file, `import { ${name} } from ${JSON.stringify(fixture)}; export default ${call};`);
  return `--service=${file}`;
}

async function whileFrozen(processId: number | undefined, check: () => Promise<unknown>): Promise<void> {
  // A signal to process 0 would reach the test itself.
  if (!processId) throw new Error('there is no such process');
  process.kill(processId, 'SIGSTOP');
  await check().finally(() => process.kill(processId, 'SIGCONT'));
}

async function causes(): Promise<string[]> {
  const { serviceProblems = [] } = JSON.parse(succeeded(await orrery('why --json')));
  return serviceProblems.flatMap(({ isCause, reason, instances }: Record<string, unknown>) =>
    isCause && reason !== 'Restarted' ? `${reason} ${instances}` : [],
  );
}

const untilNamed = (cause: string) => eventually(`why names ${cause}`, async () => `${await causes()}` === cause);

beforeAll(async () => {
  const without = withoutAddOns('scheduler').map((flag) => flag.replace('recorder,', ''));
  // Only long tests use them.
  const services = isLong()
    ? [serviceFlag('teller', 'teller()'), serviceFlag('customer', `customer(${JSON.stringify(responses)})`)]
    : [];
  await cluster.up('--topology=ha', '--containers=simulated', '--restart-unresponsive=off', ...without, ...services);
  const rows: { instance: string; processId: number }[] = JSON.parse(succeeded(await orrery('status --json')));
  processIds = Object.fromEntries(rows.map(({ instance, processId }) => [instance, processId]));
});
afterAll(() => cluster.remove());

it("a frozen replica of a user's service gets no requests, and gets them again afterwards [long]", async () => {
  const [program = '', ...args] = readFileSync(`/proc/${processIds['teller-1']}/cmdline`, 'utf8')
    .split('\0')
    .slice(0, -1);
  const file = join(cluster.data, 'second.json');
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(args.at(-1) ?? '', 'utf8')), instance: 'second' }));
  const second = spawn(program, args.with(-1, file), { stdio: 'ignore' });
  const last = () => new Set(readFileSync(responses, 'utf8').split('\n').slice(-31, -1));
  const untilOnly = (...ids: unknown[]) =>
    eventually(
      `the last responses come from ${ids}`,
      async () => last().size === ids.length && ids.every((id) => last().has(`${id}`)),
    );
  try {
    await untilOnly(processIds['teller-1'], second.pid);
    await whileFrozen(second.pid, () => untilOnly(processIds['teller-1']));
    await untilOnly(processIds['teller-1'], second.pid);
  } finally {
    second.kill('SIGKILL');
    await once(second, 'exit');
  }
});

it('a frozen API server is named, and costs no leader its Lease', async () => {
  const leaders = async () =>
    JSON.parse(succeeded(await orrery('status --json')))
      .filter(({ service }: { service: string }) => service === 'controller-manager')
      .map(({ leader, restarts }: Record<string, unknown>) => ({ leader, restarts }));
  await eventually('a controller manager leads', async () =>
    (await leaders()).some(({ leader }: Record<string, unknown>) => leader),
  );
  await untilHealthy();
  const before = await leaders();
  await whileFrozen(processIds['apiserver-2'], async () => {
    await untilNamed('Unresponsive apiserver-2');
    expect(await orrery('status --check')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(/apiserver-2\) is unhealthy: does not answer. Its process runs, so it is frozen/),
    });
    const manifest = join(cluster.data, 'deployment.json');
    const template = {
      metadata: { labels: { app: 'a' } },
      spec: { nodeName: 'node-1', containers: [{ name: 'a', image: 'a' }] },
    };
    const spec = { replicas: 20, selector: { matchLabels: { app: 'a' } }, template };
    writeFileSync(
      manifest,
      JSON.stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'a' }, spec }),
    );
    succeeded(await cluster.kubectl('kubectl', 'create', '-f', manifest));
    succeeded(await cluster.kubectl('kubectl', 'rollout', 'status', 'deployment/a', '--timeout=60s'));
    expect(succeeded(await cluster.kubectl('kubectl', 'get', 'events', '--field-selector=type=Warning'))).toBe('');
  });
  await untilHealthy();
  expect(await leaders()).toEqual(before);
  // A request that had waited in its socket would add a pod now.
  expect(
    succeeded(await cluster.kubectl('kubectl', 'get', 'pods', '-o=name'))
      .trim()
      .split('\n'),
  ).toHaveLength(20);
});

it('a skewed clock is named, and fails the check [long]', async () => {
  const injected = orrery('chaos inject clock-skew instance=teller-1 duration=12s');
  await untilNamed('ClockSkew teller-1');
  expect(await orrery('status --check --all=false')).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('300 s ahead'),
  });
  expect(await orrery('status --check')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('not healthy: teller-1'),
  });
  succeeded(await injected);
  await untilHealthy();
});

it('a lost quorum is named, with who is missing [long]', async () => {
  succeeded(await orrery('stop storage-1'));
  await whileFrozen(processIds['storage-2'], () =>
    eventually('status names the quorum', async () =>
      /lost its quorum.* 2 of its 3 members. Missing: storage-1, storage-2\./.test((await orrery('status')).stderr),
    ),
  );
  succeeded(await orrery('start storage-1'));
});

it('a frozen launcher is named [long]', async () => {
  await whileFrozen(processIds['load-balancer'], async () => {
    for (const outcome of await Promise.all([orrery('why'), orrery('status')]))
      expect(outcome).toMatchObject({
        exitCode: 1,
        stderr: expect.stringContaining('The launcher of this host does not answer'),
      });
  });
});

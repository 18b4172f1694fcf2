/** @needs go, haproxy, curl, mkfs.ext4, losetup, perl */
import { spawn } from 'node:child_process';
import { availableParallelism, uptime } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, it, jest } from '@jest/globals';
import { isNote, type ServiceProblem } from '@orrery/diagnosis';
import { repository, succeeded } from '../support/orrery-command.ts';
import { HostCluster } from './harness/host-cluster.ts';
import { HostNetwork } from './harness/host-network.ts';
import { Load } from './load/load.ts';
import { buildMatrixCluster } from './matrix/matrix-cluster.ts';

const minutes = Number(process.env.ORRERY_MINUTES ?? 30);
const durationMs = minutes * 60_000;
const examinationPauseMs = 5_000;
const churn = ['sh', join(repository, 'test/hosts/soak/testdata/churn.sh')];

jest.setTimeout(durationMs + 1_200_000);

const network = new HostNetwork(4);
const cluster = new HostCluster(network);
const load = new Load(cluster);
afterAll(() => cluster.remove());

const log = (line: string) => process.stderr.write(`${new Date().toISOString()} ${line}\n`);

async function processes(): Promise<string[]> {
  const rows = JSON.parse(succeeded(await network.host(1).orrery('status', '--all', '--json')));
  return rows.map(({ instance, processId }: Record<string, unknown>) => `${instance} ${processId}`);
}

/** The API requests of all services that got no response. */
async function unansweredRequests(): Promise<string[]> {
  const lines = cluster.members.map((host) =>
    host.shell('grep -hE "no answer on [^ ]*\\.api\\." .orrery/logs/*.log || true'),
  );
  return (await Promise.all(lines)).flatMap((text) => text.split('\n').filter(Boolean));
}

/** How often an instance of each service has begun to lead. */
async function elections(): Promise<Record<string, number>> {
  const script = 'cd .orrery/logs; grep -HE \'"(became leader|leads the storage cluster)"\' *.log || true';
  const lines = (await Promise.all(cluster.members.map((host) => host.shell(script)))).join('\n');
  const byService = Object.groupBy(lines.match(/^[a-z-]+(?=-\d+\.log:)/gm) ?? [], (service) => service);
  return Object.fromEntries(Object.entries(byService).map(([service, all = []]) => [service, all.length]));
}

/** Four busy loops for each CPU, during the middle third. */
async function saturate(): Promise<void> {
  await sleep(durationMs / 3);
  log('the CPUs are saturated');
  const loop = [`${durationMs / 3_000}`, 'sh', '-c', 'while :; do :; done'];
  for (let at = 0; at < 4 * availableParallelism(); at++) spawn('timeout', loop, { stdio: 'ignore' });
}

it(`in ${minutes} minutes of pod churn, partly with saturated CPUs, nothing is restarted, fails or is blamed, and leaders stay`, async () => {
  await network.start();
  await buildMatrixCluster(cluster, load, '--restart-unresponsive=30s');
  await load.startWritesAndEvents();
  await load.untilSteady();
  const [before, unanswered, from] = [await processes(), await unansweredRequests(), uptime()];
  const electionsBefore = await elections();
  const blamed: string[] = [];
  const counts = { turns: 0, examinations: 0, notes: 0 };
  const repeat = async (work: () => Promise<void>) => {
    while (uptime() - from < durationMs / 1_000) await work();
  };

  await Promise.all([
    saturate(),
    repeat(async () => {
      succeeded(await cluster.client.run(churn, '', 300_000));
      counts.turns++;
    }),
    repeat(async () => {
      const report = JSON.parse(succeeded(await network.host(1 + (counts.examinations++ % 3)).orrery('why', '--json')));
      const problems: ServiceProblem[] = report.serviceProblems ?? [];
      for (const { sentence } of problems) log(sentence);
      counts.notes += problems.filter(isNote).length;
      blamed.push(...problems.filter((one) => !isNote(one)).map(({ sentence }) => sentence));
      await sleep(examinationPauseMs);
    }),
  ]);

  const changes = Object.entries(await elections()).map(
    ([service, count]) => [service, count - (electionsBefore[service] ?? 0)] as const,
  );
  log(JSON.stringify({ ...counts, changes, outages: Object.fromEntries(load.outages(from)) }));
  expect({
    processes: await processes(),
    unanswered: await unansweredRequests(),
    failedWrites: load.outages(from).get('writes')?.failures,
    blamed,
    flapping: changes.filter(([, count]) => count > 1),
  }).toEqual({ processes: before, unanswered, failedWrites: 0, blamed: [], flapping: [] });
  expect(Object.keys(electionsBefore)).toEqual(expect.arrayContaining(['controller-manager', 'scheduler', 'storage']));
  await load.verify();
});

/** @needs linux */
import { cpSync, existsSync, globSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { processFacts } from '@orrery/cluster/basics';
import { freeApiPort } from '../../apps/orrery/src/host/api-port.driver.ts';
import { orreryScript, User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';

const user = new User();
const inHome = (path: string) => join(user.home, path);
const orrery = (line: string) => user.orrery(...line.split(' '));
const attempt = (line: string) => user.start(orreryScript, ...line.split(' ')).ended;
const up = async (line: string): Promise<number> => JSON.parse(await orrery(`up --json ${line}`)).pid;
const exited = (id: number) => eventually(`process ${id} has exited`, async () => !processFacts(id));
let launcher: number;

afterAll(async () => {
  for (const data of ['first', 'copy', 'moved', 'pod']) await attempt(`down --data ${data}`);
  await user.leave();
});

function copyFirst(): void {
  rmSync(inHome('copy'), { recursive: true, force: true });
  // Without what changes while it is copied.
  cpSync(inHome('first'), inHome('copy'), {
    recursive: true,
    filter: (path) => !/(\.sock|~|services|nodes)$/.test(path),
  });
}

/** Makes the process records those of a release that did not record their directory. */
function asReleased(data: string): void {
  const file = inHome(`${data}/run/processes.json`);
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll('"directory"', '"unknown"'));
}

describe('one data directory [ordered]', () => {
  it('of three orrery up at once, one starts the cluster and the others say so', async () => {
    const line = 'up --data first --bus memory --port 0 --kubeconfig-merge --json';
    const outcomes = await Promise.all([line, line, line].map(attempt));
    const [winner, ...losers] = outcomes.toSorted((one, other) => one.exitCode - other.exitCode);
    const rejected = { exitCode: 1, stderr: expect.stringMatching(/already running|running .* already/) };
    expect(losers).toMatchObject([rejected, rejected]);
    launcher = JSON.parse(winner?.stdout ?? '').pid;
    await orrery('snapshot save early --data first');
  });

  it("up and down on a copy leave the original's process and context alone", async () => {
    const context = readFileSync(inHome('.kube/config'), 'utf8');
    copyFirst();
    await up('--data copy');
    await orrery('down --data copy');
    copyFirst();
    await orrery('down --data copy');
    copyFirst();
    asReleased('copy');
    await orrery('down --data copy');
    expect(processFacts(launcher)).toBeDefined();
    expect(readFileSync(inHome('.kube/config'), 'utf8')).toBe(context);
  });

  it('a cluster whose directory is moved exits, writes nothing to the old path, and resumes at the new one [long]', async () => {
    renameSync(inHome('first'), inHome('moved'));
    expect(await attempt('snapshot save late --data moved')).toMatchObject({ exitCode: 1 });
    await exited(launcher);
    expect(existsSync(inHome('first'))).toBe(false);
    expect(await orrery('logs --data moved')).toContain('the data directory was moved or deleted');
    launcher = await up('--data moved');
    expect(await orrery('snapshot list --data moved')).toContain('early');
  });

  it('down kills a frozen launcher by the records of an earlier release [long]', async () => {
    process.kill(launcher, 'SIGSTOP');
    asReleased('moved');
    for (const lock of globSync(inHome('moved/run/*.lock'))) rmSync(lock);
    await orrery('down --data moved --timeout 1s');
    expect(processFacts(launcher)).toBeUndefined();
  });

  it('a damaged record is named with its cure, which keeps the data [long]', async () => {
    writeFileSync(inHome('moved/cluster-record.json'), '');
    const stderr = expect.stringMatching(/moved.cluster-record\.json is damaged; delete it/);
    expect(await attempt('up --data moved')).toMatchObject({ exitCode: 2, stderr });
    rmSync(inHome('moved/cluster-record.json'));
    await up('--data moved');
    expect(await orrery('snapshot list --data moved')).toContain('early');
    await orrery('down --data moved');
  });
});

it('a cluster whose directory is deleted exits, with its broker [needs nats-server]', async () => {
  await up('--data moved --bus nats --containers simulated --port 0');
  const records = JSON.parse(readFileSync(inHome('moved/run/processes.json'), 'utf8'));
  // `rmSync` returns early, without an error, at a file that the cluster has just removed.
  await rm(inHome('moved'), { recursive: true, force: true, maxRetries: 5 });
  await exited(records.launcher.processId);
  await exited(records.nats.processId);
});

it('orrery run with flags, as in the released overlay single, is the launcher of a new directory and of a used one [long]', async () => {
  const line = `--data=pod run --bus=memory --containers=simulated --port=${await freeApiPort(undefined)} --without=dashboard`;
  for (const name of ['first', 'second']) {
    const { ended } = user.start(orreryScript, ...line.split(' '));
    await eventually('it is healthy', async () => (await attempt('status --check --data pod')).exitCode === 0);
    await orrery(`snapshot save ${name} --data pod`);
    await orrery('down --data pod');
    expect(await ended).toMatchObject({ exitCode: 0 });
  }
});

/**
 * @needs kubectl, nats-server
 * @ordered
 */
import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { UnitStatus } from '@orrery/cluster/basics';
import { UserProject } from '../../tools/pack/user-project.ts';
import { Running } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';

jest.setTimeout(300_000);

// The installed package, so that the command and the services each have their own copy of Orrery's classes.
const folder = mkdtempSync(join(tmpdir(), 'orrery own #'));
const project = new UserProject(folder);
const command = join(folder, 'node_modules/.bin/orrery');
const orrery = (...args: string[]) => project.run(command, args);
const kubectl = (...args: string[]) => project.run(kubectlPath(), ['--kubeconfig=.orrery/kubeconfig', ...args]);
const up = (...args: string[]) => orrery('up', '--port=0', '--containers=simulated', `--owner=${process.pid}`, ...args);
const services = ['--service=own-service/tickets.mjs', '--service=own-service/prices.cjs'];
let seats = 2;
let eurosPerSeat = 12;

async function statusOf(instance: string): Promise<UnitStatus | undefined> {
  const units: UnitStatus[] = JSON.parse(await orrery('status', '--json'));
  return units.find((unit) => unit.instance === instance);
}

const addSeat = (...flags: string[]) =>
  kubectl('patch', 'ticket/opera', '--type=merge', `--patch={"spec":{"seats":${++seats}}}`, ...flags);
const untilPriced = (...flags: string[]) =>
  kubectl(
    'wait',
    'ticket/opera',
    `--for=jsonpath={.status.price}=${seats * eurosPerSeat} EUR`,
    '--timeout=90s',
    ...flags,
  );

/** It takes both services, the bus between them and the API. */
async function expectWork(...flags: string[]): Promise<void> {
  await addSeat(...flags);
  expect(await untilPriced(...flags)).toContain('condition met');
}

function write(path: string, text: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

beforeAll(async () => {
  await project.installOrrery();
  project.copyExample('own-service');
  Object.assign(project.env, {
    HOME: folder,
    KUBECONFIG: undefined,

    XDG_STATE_HOME: undefined,
  });
});
afterAll(async () => {
  for (const { data } of JSON.parse(await orrery('list', '--json'))) await orrery('down', '--data', data);
  rmSync(folder, { recursive: true, force: true });
});

describe("a user's services on the in-memory bus", () => {
  beforeAll(async () => {
    await up('--bus=memory', ...services);
    await kubectl('apply', '--validate=false', '-f', 'own-service/ticket.yaml');
  });

  it('work with the permissions and settings that they declare, and no others', async () => {
    await expectWork();
    await expect(kubectl('get', 'secrets', '--as=operator:tickets')).rejects.toThrow('Forbidden');
  });

  it('appear in status, logs, completion and metrics', async () => {
    expect(await statusOf('tickets-1')).toMatchObject({ healthy: true, leader: true });
    expect(await orrery('logs', 'tickets')).toContain('operator started');
    expect(await orrery('complete', '--', 'kill', 'pri')).toBe('prices-1\n');
    const { targets } = JSON.parse(await orrery('monitoring', 'monitoring', '--json'));
    const headers = { authorization: `Bearer ${readFileSync(join(folder, 'monitoring/token'), 'utf8')}` };
    const read = async (path: string) => (await fetch(new URL(path, targets), { headers })).text();
    expect(await read('/targets')).toContain('/instances/tickets-1/metrics');
    expect(await read('/instances/tickets-1/metrics')).toMatch(/^controller_runtime_reconcile_total\{.*\} [1-9]/m);
  });

  it('appear in the dashboard', async () => {
    const { origin, hash } = new URL((await orrery('dashboard', '--no-open')).split('\n')[0] ?? '');
    const post = (name: string, input: object, cookie = '') =>
      fetch(`${origin}/api/${name}`, { method: 'POST', headers: { origin, cookie }, body: JSON.stringify(input) });
    const { headers } = await post('session', { token: hash.replace('#token=', '') });
    const log = await post('orrery.log', { unit: 'tickets-1' }, headers.get('set-cookie')?.split(';')[0]);
    expect(await log.text()).toContain('operator started');
  });

  it('restart with a restore, also on a paused clock, and work after an advance [long]', async () => {
    await orrery('snapshot', 'save', 'before');
    await orrery('time', 'pause');
    await orrery('snapshot', 'restore', 'before');
    await orrery('time', 'advance', '2m');
    await orrery('time', 'resume');
    expect(await statusOf('tickets-1')).toMatchObject({ restarts: 1, leader: true });
    await expectWork();
    // Stopping throws the launcher's AbortedError into the package's code.
    expect(await orrery('logs', 'tickets')).not.toMatch(/crashed|AbortedError/);
  });

  it('run in a fork [long]', async () => {
    const { kubeconfig } = JSON.parse(await orrery('fork', 'copy', '--json'));
    await expectWork(`--kubeconfig=${kubeconfig}`);
    await orrery('down', 'copy', '--remove');
  });

  it('keep running when an upgrade does not find their file, and get new code when it does [long]', async () => {
    const file = join(folder, 'own-service/prices.cjs');
    renameSync(file, `${file}.away`);
    await expect(orrery('upgrade')).rejects.toThrow(/prices\.cjs: there is no such file.*--reset service/);
    await expectWork();
    // As a standalone program, with another price.
    const source = readFileSync(`${file}.away`, 'utf8')
      .replace('module.exports =', 'const service =')
      .replace('12', '15');
    writeFileSync(file, `${source}\nrequire('orrery/nest').runService(service);`);
    await orrery('upgrade');
    eurosPerSeat = 15;
    await expectWork();
  });
});

describe('remembered, as processes on NATS [long]', () => {
  beforeAll(async () => {
    await orrery('down');
    await up(
      '--processes',
      '--without=controller-manager,scheduler,kubelet,container-runtime,volume-provisioner,log-collector,recorder,dashboard,ingress-controller,cloud-controller-manager',
    );
  });

  it('take their Lease back after kill -9', async () => {
    await orrery('kill', 'tickets-1');
    await expectWork();
    expect(await statusOf('tickets-1')).toMatchObject({ restarts: 1, lastExitCode: 137 });
    expect(await kubectl('get', 'lease/tickets', '-n=kube-system', '-o=jsonpath={..holderIdentity}')).toBe('tickets-1');
  });

  it('can be partitioned from each other', async () => {
    const words = ['chaos', 'inject', 'partition', 'service=tickets', 'peer=prices', 'duration=3m'];
    const fault = new Running(spawn(command, words, { cwd: folder, env: project.env }));
    await fault.prints(/begins/);
    await addSeat();
    await eventually('a request is dropped', async () =>
      /"strikes": ?[1-9]/.test(await orrery('chaos', 'list', '--json')),
    );
    expect(await kubectl('get', 'ticket/opera', '-o=jsonpath={.status.price}')).toBe(
      `${(seats - 1) * eurosPerSeat} EUR`,
    );
    await fault.stop();
    await untilPriced();
  });
});

it.each([
  ['throws.mjs', 'throw new Error("no licence");', /throws\.mjs: Error: no licence\n +at .*throws\.mjs:1/],
  ['typed.mts', '@Reconciler() class Mine {}', /typed\.mts: .*\n.*compile it/],
  ['older/mine.mjs', '', /its project has Orrery 0\.1\.0, and this command is/],
  [
    'fails.mjs',
    'export default { name: "mine", module() { throw new Error("no database"); } };',
    /mine-1 did not start: no database/,
  ],
])('explains why %s does not run [1 of mistakes]', async (file, source, message) => {
  write('older/node_modules/orrery/package.json', '{ "version": "0.1.0" }');
  write(file, source);
  await expect(up('--data=failing', '--bus=memory', `--service=${file}`)).rejects.toThrow(message);
});

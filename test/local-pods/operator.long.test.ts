/**
 * @needs root, go, etcd, kubectl, setpriv, unshare, nsenter, ip, mount, hostname
 * @ordered
 */
import { chownSync, cpSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { processFacts } from '@orrery/cluster/basics';
import { freePort } from '@orrery/testing';
import { Explorer, operatorsDirectory } from '../explore/explorer.ts';
import { type Running, User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';
import { run, succeeded } from '../support/orrery-command.ts';
import { mappingsOf, untilProcesses } from './mapped-processes.ts';

const nobody = 65_534;
const project = join(operatorsDirectory, 'quorum');
const cluster = '--name=kind-kind';

/** Runs the command that follows without capabilities, in a user namespace that may have no others below it. */
const denyingNamespaces = [
  ...['unshare', '--map-current-user', '--keep-caps', 'sh', '-ec'],
  ...['echo 0 > /proc/sys/user/max_user_namespaces; exec setpriv --inh-caps=-all --ambient-caps=-all "$@"', 'sh'],
];

class UnprivilegedUser extends User {
  constructor(private readonly prefix: readonly string[]) {
    super();
    chownSync(this.home, nobody, nobody);
  }

  override start(...command: string[]): Running {
    return super.start(
      'setpriv',
      `--reuid=${nobody}`,
      `--regid=${nobody}`,
      '--clear-groups',
      ...this.prefix,
      ...command,
    );
  }
}

const builder = new Explorer();
beforeAll(async () => {
  for (const build of ['first', 'second'])
    await builder.build(project, build, '-cover', `-ldflags=-s -w -X main.build=${build}`);
}, 900_000);
afterAll(() => builder.leave());

describe.each([
  ['namespaces', 'allows', []],
  ['plain', 'denies', denyingNamespaces],
])('an operator in %s mode, where the host %s user namespaces [1 of modes]', (mode, _, prefix) => {
  let user: User;
  beforeAll(() => {
    user = new UnprivilegedUser(prefix);
    cpSync(join(project, 'config'), path('config'), { recursive: true });
    install('first');
  });
  afterAll(() => user.leave());

  const isPlain = mode === 'plain';
  const path = (name: string) => join(user.home, name);
  const kubectl = (line: string) => user.run('kubectl', ...line.split(' '));
  const untilStatus = (status: string) =>
    eventually(`the Quorum is ${status}`, async () => {
      expect(await kubectl('get quorum db -o jsonpath={.status.health}/{.status.build}')).toBe(status);
      return true;
    });

  function install(build: string): void {
    cpSync(join(builder.home, build), path('bin/next'));
    renameSync(path('bin/next'), path('bin/manager'));
  }

  function createQuorum(spec: object): Promise<string> {
    const quorum = { apiVersion: 'example.com/v1', kind: 'Quorum', metadata: { name: 'db' }, spec };
    writeFileSync(path('quorum.json'), JSON.stringify(quorum));
    return kubectl('create -f quorum.json -o jsonpath={.spec.members}');
  }

  /** Plain processes share the host's ports with other tests. */
  async function useFreePorts(): Promise<void> {
    const file = path('config/default/manager.yaml');
    for (const port of ['8081', '9443'])
      writeFileSync(file, readFileSync(file, 'utf8').replace(new RegExp(`\\b${port}\\b`, 'g'), `${await freePort()}`));
  }

  it('gets that mode, as doctor predicts', async () => {
    const manager = isPlain ? 'bin/manager --host=127.0.0.1 --lease-namespace=quorum-system' : 'bin/manager';
    const mappings = [`--run=example.com/quorum:v1=${manager}`, '--run=example.com/etcd=etcd'];
    await user.orrery('kind', 'tools', ...mappings, '--run-env=GOCOVERDIR=coverage');
    await user.run('tools/kind', 'create', 'cluster');
    await user.run('tools/kind', 'load', 'docker-image', 'example.com/quorum:v1');

    const reason = expect.stringContaining('user.max_user_namespaces');
    expect(await mappingsOf(user, cluster)).toMatchObject({ mode, ...(isPlain && { reason }) });
    expect(JSON.parse(await user.orrery('doctor', '--json')).run).toMatchObject({
      mode,
      ...(isPlain && { fix: reason }),
    });
  });

  it('is deployed from config/default, and serves its webhooks with the Certificate', async () => {
    if (isPlain) await useFreePorts();
    await kubectl('apply -f config/cert-manager-crds.yaml');
    await kubectl('wait -f config/cert-manager-crds.yaml --for=condition=Established');
    await kubectl('apply -k config/default');
    await kubectl('rollout status -n quorum-system deployment/manager --timeout=90s');

    await eventually('the Service leads to the webhook', async () => {
      await expect(createQuorum({ members: 2 })).rejects.toThrow('denied the request: members must be odd');
      return true;
    });
  });

  it('brings three etcd pods to a healthy cluster', async () => {
    const loopbackPorts = await Promise.all(Array.from({ length: isPlain ? 6 : 0 }, () => freePort()));
    expect(await createQuorum({ loopbackPorts })).toBe('3');
    await untilStatus('healthy/first');
    expect(await kubectl('get lease quorum -n quorum-system -o jsonpath={.spec.holderIdentity}')).not.toBe('');
  });

  it('restarts when it is rebuilt, while etcd keeps running', async () => {
    const [manager, ...members] = await untilProcesses(user, 4, cluster);
    install('second');
    await untilStatus('healthy/second');

    const [restarted, ...others] = await untilProcesses(user, 4, cluster);
    expect(restarted).not.toBe(manager);
    expect(others).toEqual(members);
  });

  it('writes a coverage profile at the rebuild and at down', async () => {
    await user.orrery('down', cluster);

    expect(readdirSync(path('coverage')).filter((name) => name.startsWith('covcounters.'))).toHaveLength(2);
    const functions = succeeded(await run('go', ['tool', 'covdata', 'func', `-i=${path('coverage')}`]));
    for (const name of ['Reconcile', 'validateQuorum']) expect(functions).toMatch(new RegExp(`${name}\\s+[1-9]`));
  });

  it('leaves no process when the launcher is killed', async () => {
    const launcher = JSON.parse(await user.orrery('up', cluster, '--json')).pid;
    const pids = await untilProcesses(user, 4, cluster);
    expect(pids.map(processFacts)).not.toContain(undefined);

    process.kill(launcher, 'SIGKILL');
    await eventually('all have exited', async () => pids.every((pid) => processFacts(pid) === undefined));
    await user.run('tools/kind', 'delete', 'cluster');
  });
});

import { describe, expect, it } from '@jest/globals';
import { type FlagValues, specOfFlags, UsageError } from '@orrery/cluster/basics';
import { commands } from '../command-table.ts';
import { restoreChoices } from '../commands/storage/storage-flags.ts';
import { optionsOfSpec } from '../options/up-options.ts';
import { groupedFlags } from './command.ts';
import { parseCommandLine } from './command-line.ts';
import { completions } from './completion.ts';
import { help, overview } from './help.ts';
import { timeoutOf } from './option-values.ts';

/** A command line with its options as the command reads them. */
function understood(args: readonly string[]) {
  const {
    command: { name },
    values,
    operands,
  } = parseCommandLine(args, commands);
  const up = (flags: FlagValues) => optionsOfSpec(specOfFlags(flags));
  const read = { up, 'storage restore': restoreChoices }[name];
  return { name, operands, options: read?.(values as never) };
}

describe('the command line', () => {
  it('has defaults for everything', () => {
    expect(understood(['up'])).toEqual({
      name: 'up',
      operands: [],
      options: {
        bus: 'auto',
        processes: false,
        containers: 'auto',
        addOns: true,
        nodes: 1,
        storageReplicas: 1,
        port: 6443,
      },
    });
  });

  it.each([
    [[], undefined],
    [['--strict=false'], false],
    [['--strict=false', '--strict'], true],
    [['--strict', '--strict=false'], false],
  ])('lets the last of %j decide a switch that is on by default', (flags, strict) => {
    expect(parseCommandLine(['explore', ...flags, '--', 'manager'], commands).values).toMatchObject({ strict });
  });

  it('takes what an API server is to serve, admit and write down', () => {
    const args = ['--runtime-config', 'api/beta=true,v1=true', '--enable-admission-plugins', 'AlwaysPullImages'];
    expect(understood(['up', ...args, '--audit-policy', 'policy.yaml'])).toMatchObject({
      options: {
        runtimeConfig: ['api/beta=true', 'v1=true'],
        enableAdmissionPlugins: ['AlwaysPullImages'],
        auditPolicy: 'policy.yaml',
      },
    });
  });

  it("takes how simulated backends behave, and an external runtime's socket", () => {
    expect(understood(['up', '--simulated-backends', 'unreachable']).options).toMatchObject({
      simulatedBackends: 'unreachable',
    });
    expect(understood(['up', '--container-runtime-endpoint', 'unix:///run/a.sock']).options).toMatchObject({
      runtimeSocket: '/run/a.sock',
    });
  });

  it.each([
    [['tcp://localhost:1'], 'must be unix:///PATH or an absolute path'],
    [['/run/a.sock', '--nodes', '2'], 'makes this host one node'],
    [['/run/a.sock', '--bus', 'memory'], 'runs real containers'],
  ])('rejects --container-runtime-endpoint %j', (args, message) => {
    expect(() => understood(['up', '--container-runtime-endpoint', ...args])).toThrow(message);
  });

  it('takes how many ended pods are kept', () => {
    const args = ['up', '--terminated-pod-gc-threshold', '0'];
    expect(understood(args)).toMatchObject({ options: { terminatedPodGcThreshold: 0 } });
  });

  it('takes DNS servers for the pods', () => {
    const clusterDns = ['10.96.0.10', 'fd00::a'];
    expect(understood(['up', '--cluster-dns', clusterDns.join()])).toMatchObject({ options: { clusterDns } });
  });

  it('takes where services show their metrics, and that they do not', () => {
    const args = ['up', '--controller-manager-port', '20257', '--scheduler-port', '0'];
    expect(understood(args)).toMatchObject({ options: { controllerManagerPort: 20_257, schedulerPort: 0 } });
  });

  it('takes which members are restored from a backup', () => {
    const args = [
      'storage',
      'restore',
      'state.db',
      '--members',
      'a,b,c',
      '--member',
      'b',
      '--bump-revision',
      '1000000',
    ];
    expect(understood(args)).toEqual({
      name: 'storage restore',
      operands: ['state.db'],
      options: { members: ['a', 'b', 'c'], member: 'b', bumpRevision: 1_000_000, skipHashCheck: false },
    });
  });

  it.each([
    [[], 'overview'],
    [['help'], 'help'],
    [['--version'], 'version'],
    [['--data', 'up', 'down'], 'down'],
    [['up', '--help'], 'help'],
    [['down', '--data', '/tmp/x'], 'down'],
    [['kill', 'storage-1'], 'kill'],
    [['image', 'load', 'hello.tar'], 'image load'],
    [['storage', 'backup', 'state.db'], 'storage backup'],
    [['storage', 'snapshot-status', 'state.db', '--json'], 'storage snapshot-status'],
  ])('understands %j', (args, name) => {
    expect(understood(args).name).toBe(name);
  });

  it.each([
    [['upp'], 'unknown command "upp"; orrery help lists the commands'],
    [['up', 'dev', 'now'], 'orrery up takes no "now"'],
    [['up', '--bus', 'kafka'], '--bus must be auto or nats or memory, not "kafka"'],
    [['up', '--nodes', 'many'], '--nodes must be a whole number from 1 to 250, not "many"'],
    [['up', '--cluster-dns', '10.96.0.10,dns'], '--cluster-dns must be a list of IP addresses, not "dns"'],
    [['up', '--port', '70000'], '--port must be a whole number from 0 to 65535, not "70000"'],
    [['up', '--scheduler-port', 'x'], '--scheduler-port must be a whole number from 0 to 65535, not "x"'],
    [['up', '--storage', 'http://a:2379'], '--storage must be etcd://HOST:PORT…, not "http://a:2379"'],
    [
      ['up', '--storage', 'etcd://127.0.0.1:2379', '--storage-replicas', '3'],
      '--storage and --storage-replicas exclude each other: no storage service runs beside etcd',
    ],
    [
      ['up', '--storage', 'etcd://127.0.0.1:2379', '--etcd-port', '2379'],
      '--storage and --etcd-port exclude each other: no storage service runs beside etcd',
    ],
    [
      ['up', '--storage-replicas', '2'],
      '--storage-replicas must be 1, 3 or 5, not 2: an even number tolerates no more failures',
    ],
    [
      ['up', '--bus', 'memory', '--processes'],
      '--bus memory and --processes exclude each other: an in-memory bus does not leave its process',
    ],
    [['stop'], 'orrery stop takes one INSTANCE'],
    [['image', 'push'], 'orrery image needs build, load, list, remove, map, unmap or mappings, not "push"'],
    [['storage', 'save'], 'orrery storage needs backup, restore or snapshot-status, not "save"'],
    [['storage', 'backup'], 'orrery storage backup takes one FILE'],
    [['storage', 'restore', 'f', '--members', 'a,a'], '--members must be different names, not "a,a"'],
    [['storage', 'restore', 'f', '--member', 'b'], '--member must be one of --members storage-1, not "b"'],
    [['storage', 'restore', 'f', '--bump-revision', '-1'], "'--bump-revision'"],
    [['up', '--node', '3'], 'orrery up has no --node; did you mean --nodes?'],
    [['start'], 'to start a cluster, run orrery up'],
    [['delete', 'cluster'], 'to stop a cluster, run orrery down'],
    [['get', 'pods'], 'use kubectl'],
    [['statsu'], 'did you mean "status"?'],
    [['advance', '5m'], 'did you mean "time advance"?'],
    [['snapshot'], 'list or delete; orrery help snapshot'],
    [['explore'], 'as in: orrery explore '],
    [['up', '--ephemral'], 'did you mean --ephemeral?'],
    [['up', '-nodes', '3'], '"-nodes" needs two hyphens; type --nodes'],
    [['up', '\u2014nodes=3'], 'type --nodes'],
    [['up', '--fast'], "Unknown option '--fast'"],
  ])('refuses %j with a reason', (args, message) => {
    expect(() => understood(args)).toThrow(UsageError);
    expect(() => understood(args)).toThrow(message);
  });
});

it.each([
  ['90s', 90_000],
  ['1m30s', 90_000],
  ['1.5m', 90_000],
  ['1d', 86_400_000],
])('takes --timeout %s', (timeout, milliseconds) => expect(timeoutOf({ timeout })).toBe(milliseconds));

describe('the help', () => {
  const helpOf = (...words: string[]): string => help(words, commands, (_, text) => text);

  it('fits one screen without arguments', () => {
    const lines = overview(commands, (_, text) => text).split('\n');
    expect(lines.length).toBeLessThan(24);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });

  it('lists each public command under one job', () => {
    const listed = helpOf().match(/(?<=^ {2})[a-z][a-z-]*( [a-z-]+)?(?= |$)/gm) ?? [];
    const names = commands.filter(({ internal }) => !internal).map(({ name }) => name);
    expect(listed.toSorted()).toEqual(names.toSorted());
    expect(helpOf()).toMatch(/^usage.*\n\nRun a cluster\n {2}init /);
  });

  it('lists each flag once, in sections of at most 12', () => {
    for (const command of commands.filter(({ internal }) => !internal)) {
      const sections = groupedFlags(command).map(([, flags]) => Object.keys(flags));
      expect(sections.flat().toSorted()).toEqual(Object.keys(command.flags ?? {}).toSorted());
      expect(sections.filter((names) => names.length > 12)).toEqual([]);
    }
  });

  it('names the flag that turns the dashboard off, because --dashboard-port does not', () => {
    const [, advice = ''] = /(--\S+ \S+) turns the dashboard off/.exec(helpOf('up')) ?? [];
    expect(understood(['up', ...advice.split(' ')]).options).toMatchObject({ without: ['dashboard'] });
    expect(() => understood(['up', '--dashboard-port', 'off'])).toThrow('--dashboard-port must be');
  });

  it('of a command has its options and no others', () => {
    expect(helpOf('storage', 'restore')).toMatch(
      /^usage: orrery storage restore FILE.*--members LIST.*default storage-1/s,
    );
    expect(helpOf('storage', 'restore')).not.toContain('--bus');
  });

  it('of a group lists its commands', () => {
    expect(helpOf('image').match(/^ {2}\w+ \w+/gm)).toEqual([
      '  image build',
      '  image load',
      '  image list',
      '  image remove',
      '  image map',
      '  image unmap',
      '  image mappings',
    ]);
  });

  it('has examples that the program understands', () => {
    for (const { name, examples = [] } of commands) {
      for (const example of examples) {
        const words = /orrery ([^)|]+)/.exec(example)?.[1]?.trim().split(' ') ?? [];
        expect(parseCommandLine(words, commands)).toMatchObject({ command: { name } });
      }
    }
  });
});

describe('completion', () => {
  it.each([
    ['sto', ['stop', 'storage']],
    ['as-', []],
    ['help image ', ['build', 'load', 'list', 'remove', 'map', 'unmap', 'mappings']],
    ['up --ep', ['--ephemeral']],
    ['down --ep', []],
    ['up --bus ', ['auto', 'nats', 'memory']],
    ['up --bus = m', ['memory']],
    ['down ', ['CLUSTER']],
    ['--name dev kill ', ['INSTANCE']],
    ['log-level storage-1 d', ['debug']],
  ])('finishes "%s"', async (line, words) => {
    expect(await completions(line.split(' '), commands, async (placeholder) => [placeholder])).toEqual(words);
  });
});

describe('a flag of another command', () => {
  it.each([
    ['at 10m kubectl get pods -n shop', 'put -- before kubectl'],
    ['explore bin/manager --port 0', 'put -- before bin/manager'],
    ['explore --port 0 bin/manager', 'orrery explore has no --port, which is an option of orrery up'],
    ['up --remove', 'orrery up has no --remove, which is an option of orrery down; leave it out'],
    ['down --nodes 3', 'has no --nodes'],
    ['down -n default', 'has no --namespace'],
    ['fork copy --bus memory', 'has no --bus'],
    ['time advance 1h --kubeconfig elsewhere', 'has no --kubeconfig'],
  ])('is rejected in %s', (line, message) => {
    expect(() => understood(line.split(' '))).toThrow(message);
  });

  it('does not keep the help from showing', () => {
    expect(understood(['down', '--nodes', '3', '--help']).name).toBe('help');
  });

  it('does not take a letter from the command', () => {
    expect(parseCommandLine(['logs', '-f', 'scheduler'], commands)).toMatchObject({
      operands: ['scheduler'],
      values: { follow: true },
    });
    expect(parseCommandLine(['check', '-f', 'a', 'chart'], commands)).toMatchObject({
      operands: ['chart'],
      values: { filename: ['a'] },
    });
  });
});

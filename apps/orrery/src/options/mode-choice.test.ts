import { describe, expect, it } from '@jest/globals';
import { UsageError } from '@orrery/cluster/basics';
import { hostChecks } from '../host/host-checks.ts';
import type { HostFacts } from '../host/host-facts.ts';
import { type Program, programs } from '../host/packages.ts';
import { chooseMode, containerWarnings, type LastStart } from './mode-choice.ts';
import { optionsOfSpec, type UpOptions } from './up-options.ts';

const without = (...missing: Program[]): Pick<HostFacts, 'programs'> => ({
  programs: Object.fromEntries(
    programs.filter((name) => !missing.includes(name)).map((name) => [name, `/bin/${name}`]),
  ),
});
const debianRoot: HostFacts = {
  platform: 'linux',
  isRoot: true,
  missingCapabilities: [],
  cgroups: { version: 2, isWritable: true },
  isDataOnOverlay: false,
  isBusyboxDynamic: false,
  packageManager: 'apt-get',
  ...without(),
};
const choose = (host: Partial<HostFacts>, options: Partial<UpOptions> = {}, last?: LastStart) =>
  chooseMode({ ...optionsOfSpec({}), ...options }, hostChecks({ ...debianRoot, ...host }), last);

describe('orrery up without options', () => {
  it('uses NATS and real containers where nothing that they need is missing', () => {
    expect(choose({})).toEqual({ bus: 'nats', containers: 'runc' });
    expect(choose({ ...without('conntrack', 'kubectl'), isBusyboxDynamic: true }).containers).toBe('runc');
  });

  it('warns of firewalld and of a dynamically linked busybox', () => {
    const host = { ...debianRoot, ...without('curl'), isBusyboxDynamic: true, firewalldFix: 'firewall-cmd --reload' };
    expect(containerWarnings(hostChecks(host))).toEqual([
      expect.stringMatching(/linked dynamically.*: apt-get install busybox-static$/),
      expect.stringMatching(/^firewalld rejects.*: firewall-cmd --reload$/),
    ]);
  });

  it.each<[Partial<HostFacts>, string]>([
    [{ isRoot: false }, 'nats-server was not found: sudo apt-get install nats-server'],
    [{ packageManager: 'pacman' }, 'nats-server was not found: pacman -S nats-server'],
    [
      { platform: 'darwin', isRoot: false, packageManager: 'brew' },
      'nats-server was not found: brew install nats-server',
    ],
    [
      { packageManager: undefined },
      'nats-server was not found: download it from https://github.com/nats-io/nats-server/releases',
    ],
    [{ platform: 'win32', ...without() }, 'Orrery does not run NATS on Windows: use WSL 2'],
  ])('uses the in-memory bus without NATS, and says in one line how to get more: %j', (host, reason) => {
    const note = `using the in-memory bus and simulated pods; ${reason}`;
    expect(choose({ ...without('nats-server'), ...host })).toEqual({ bus: 'memory', containers: 'simulated', note });
  });

  it.each<[string, Partial<HostFacts>]>([
    ['real containers need Linux, this is darwin', { platform: 'darwin' }],
    ['real containers need root', { isRoot: false, cgroups: { version: 2, isWritable: false } }],
    ['root lacks CAP_NET_ADMIN and CAP_SYS_ADMIN here', { missingCapabilities: ['NET_ADMIN', 'SYS_ADMIN'] }],
    ['/sys/fs/cgroup is read-only', { cgroups: { version: 2, isWritable: false } }],
    ['cgroup controllers are missing: cpu', { cgroups: { version: 2, isWritable: true, missingControllers: ['cpu'] } }],
    ['no cgroups are mounted', { cgroups: undefined }],
    ['the data directory is on overlayfs', { isDataOnOverlay: true }],
    ['busybox was not found: apt-get install busybox-static', without('busybox')],
    ['ip was not found: dnf install iproute', { ...without('ip'), packageManager: 'dnf' }],
    ['runc was not found: install the package runc', { ...without('runc'), packageManager: 'brew' }],
  ])('simulates pods and gives the one reason: %s', (reason, host) => {
    const { note = '', ...mode } = choose(host);
    expect(mode).toEqual({ bus: 'nats', containers: 'simulated' });
    expect(note.split('\n')).toEqual(['pods will be simulated:', expect.stringContaining(reason)]);
    expect(() => choose(host, { containers: 'runc' })).toThrow(reason);
  });
});

describe('orrery up with options', () => {
  it.each<[Partial<UpOptions>, string]>([
    [{ processes: true }, '--processes needs NATS, but nats-server was not found'],
    [{ processes: true, topology: 'ha' }, '--topology ha needs NATS'],
    [{ containers: 'runc', processes: true }, '--processes needs NATS'],
    [{ nodeIps: ['192.0.2.1'] }, '--node-ip needs NATS'],
    [{ bus: 'nats' }, 'nats-server was not found: apt-get install nats-server, or use --bus memory'],
  ])('refuses %j without nats-server', (options, message) => {
    expect(() => choose(without('nats-server'), options)).toThrow(UsageError);
    expect(() => choose(without('nats-server'), options)).toThrow(message);
  });

  it('has no note where the options asked for the small cluster', () => {
    expect(choose(without('nats-server'), { bus: 'memory' })).toEqual({ bus: 'memory', containers: 'simulated' });
    expect(choose(without('runc'), { containers: 'simulated' })).toEqual({ bus: 'nats', containers: 'simulated' });
  });

  it.each([
    ['auto', 5, 'runc', 'runc'],
    ['auto', 6, 'simulated', 'simulated'],
    ['auto', 50, 'runc', 'simulated'],
    ['auto', 3, 'simulated', 'simulated'],
    ['auto', 1, 'simulated', 'runc'],
    ['runc', 6, 'simulated', 'runc'],
  ] as const)('--containers %s --nodes %d in a folder that was %s is %s', (containers, nodes, before, chosen) => {
    expect(choose({}, { containers, nodes }, { containers: before }).containers).toBe(chosen);
  });
});

it('runs real containers on the in-memory bus, where that is asked for or NATS is missing', () => {
  const mode = { bus: 'memory', containers: 'runc' } as const;
  expect(choose(without('nats-server'), { containers: 'runc' })).toEqual(mode);
  expect(choose(without('curl'), mode)).toEqual(mode);
});

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { kubectlPath } from './kubectl-versions.ts';
import { MachineCgroups } from './machine-cgroups.ts';
import { type Outcome, repository, run, succeeded } from './orrery-command.ts';

/** Forwarding is off and forbidden, as on a machine with a firewall. */
const setUp = `ip link set lo up
echo 0 > /proc/sys/net/ipv4/ip_forward
iptables -P FORWARD DROP
ip6tables -P FORWARD DROP`;

/** A firewall as ufw sets it up: nothing comes in unasked. */
export const closeInput = `iptables -P INPUT DROP; iptables -A INPUT -i lo -j ACCEPT
iptables -A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT`;

/** Go's collections would take a fifth of its time. */
const kubectl = () => ['env', 'GOGC=400', kubectlPath()];

/** A network, mount and cgroup namespace without a way out, in which a test types commands as a user does on a machine. */
export class TestMachine {
  readonly folder = mkdtempSync(join(tmpdir(), 'orrery-net-'));
  /** The cluster's data folder. */
  readonly data = join(this.folder, 'the data');
  readonly orreryCommand = [process.execPath, join(repository, 'apps/orrery/bin/orrery.js'), '--data', this.data];
  private readonly cgroups = new MachineCgroups(this.folder.slice(-6));
  protected readonly namespaces = ['--net', '--mount', '--cgroup'];
  private holder: ChildProcess | undefined;
  /** Of the first process in the namespaces. */
  private pid: number | undefined;

  async start(): Promise<void> {
    const resolvConf = join(this.folder, 'resolv.conf');
    writeFileSync(resolvConf, 'nameserver 127.0.0.1\n');
    await this.createNamespaces({ first: 'mount --bind "$1" /etc/resolv.conf', args: [resolvConf] });
  }

  /** A shell runs `first`, holds the namespaces until the test's process closes its input, and then runs `last`. */
  protected async createNamespaces(scripts: { first: string; last?: string; args: string[] }): Promise<void> {
    this.cgroups.create();
    const { first, last } = scripts;
    const hold = last === undefined ? 'exec cat' : `cat\n${last}`;
    const steps = ['read pid _ < /proc/self/stat', this.cgroups.mountScript, setUp, first, 'echo $pid', hold];
    const fork = this.namespaces.includes('--pid') ? ['--fork'] : [];
    const shell = ['sh', '-ec', steps.join('\n'), 'sh', ...scripts.args];
    const [program = '', ...args] = this.cgroups.around(['unshare', ...fork, ...this.namespaces, ...shell]);
    const holder = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    this.holder = holder;
    const [pid] = await Promise.race([once(holder.stdout, 'data'), once(holder.stdout, 'end')]);
    if (pid === undefined) throw new Error("the machine's namespaces could not be set up");
    this.pid = Number(String(pid));
  }

  protected async removeNamespaces(): Promise<void> {
    this.pid = undefined;
    this.holder?.stdin?.end();
    const [exitCode] = this.holder?.exitCode === null ? await once(this.holder, 'exit') : [0];
    this.cgroups.remove();
    if (exitCode !== 0) throw new Error(`the machine's first process exited with ${exitCode}`);
  }

  get isRunning(): boolean {
    return this.pid !== undefined && this.holder?.exitCode === null;
  }

  async remove(): Promise<void> {
    const outcome = await this.orrery('down');
    await this.removeNamespaces();
    succeeded(outcome);
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Lays a cable from this machine's `eth0` to a new link of another one. */
  async plugInto(other: TestMachine, port: string, mtu: number): Promise<void> {
    await this.shell(
      `ip link add eth0 mtu ${mtu} type veth peer name ${port} mtu ${mtu} netns ${other.pid}; ip link set eth0 up`,
    );
    await other.shell(`ip link set ${port} up`);
  }

  run(command: readonly string[], input = '', timeoutMs?: number): Promise<Outcome> {
    const [program = '', ...args] = this.inside(command);
    return run(program, args, { env: this.environment, input, timeoutMs });
  }

  /** A command line that runs `command` on the machine. It fails if the machine is not running. */
  inside(command: readonly string[]): string[] {
    const pid = this.isRunning ? this.pid : undefined;
    return this.cgroups.around(['nsenter', `--target=${pid}`, ...this.namespaces, ...command], pid);
  }

  get environment(): NodeJS.ProcessEnv {
    return { PATH: process.env.PATH, KUBECONFIG: join(this.data, 'kubeconfig'), HOME: this.folder, TMPDIR: tmpdir() };
  }

  get networkNamespace(): string {
    return `/proc/${this.pid}/ns/net`;
  }

  /** The host's path of a file that the machine sees at `path`. */
  hostPath(path: string): string {
    return `/proc/${this.pid}/root${path}`;
  }

  /** The output of a script that must succeed. */
  async shell(script: string, ...args: string[]): Promise<string> {
    return succeeded(await this.run(['bash', '-ec', script, 'bash', ...args])).trim();
  }

  orrery(...args: string[]): Promise<Outcome> {
    return this.run([...this.orreryCommand, ...args]);
  }

  async up(...args: string[]): Promise<void> {
    succeeded(await this.orrery('up', '--containers', 'runc', ...args));
  }

  async kubectl(...args: string[]): Promise<string> {
    return succeeded(await this.run([...kubectl(), ...args])).trim();
  }

  async apply(...items: object[]): Promise<void> {
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    succeeded(await this.run([...kubectl(), 'apply', '--validate=false', '-f', '-'], list));
  }

  inPod(pod: string, script: string): Promise<string> {
    return this.kubectl('exec', pod, '--', 'sh', '-ec', script);
  }

  /** Fetches a page from the machine, as soon as rules lead there. */
  fetch(url: string): Promise<string> {
    return this.shell(retried('curl -fs --max-time 1 "$1"'), url);
  }

  /** All that a cluster may change on the machine, as text to compare. */
  state(): Promise<string> {
    return this.shell(
      `ip -brief address; ip route; ip -6 route; { iptables-save; ip6tables-save; } | grep -E '^-A|KUBE|ORRERY' || true
      cat /proc/sys/net/{ipv4/ip_forward,ipv6/conf/all/forwarding}; grep -F "$HOME" /proc/mounts || true
      ps -eo args | grep "$HOME/[t]he data" || true`,
    );
  }
}

/** A script that repeats a command until it succeeds: nothing tells a client when a node has written its rules. */
export function retried(command: string): string {
  return `end=$(($(date +%s) + 40)); until ${command}; do [ $(date +%s) -lt $end ] || exit 1; sleep 0.4; done`;
}

/** A command that succeeds where the packets for a page are dropped. */
export function unanswered(address: string): string {
  return `{ timeout 1 wget -qO /dev/null ${address}; [ $? -gt 100 ]; }`;
}

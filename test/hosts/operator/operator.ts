import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../support/eventually.ts';
import { type Outcome, succeeded } from '../../support/orrery-command.ts';
import type { Host } from '../harness/host.ts';
import type { HostCluster } from '../harness/host-cluster.ts';

export interface Interruption {
  /** `kill` ends the command alone, and `power` its host. */
  readonly kind: 'kill' | 'power';
  readonly afterMs: number;
}

/** What an error's words tell its reader to do before the command is repeated, which may be to change its `args`. */
type Advice = readonly [words: RegExp, follow: (host: Host, found: string, args: string[]) => Promise<unknown>];

const attemptsMax = 5;
const commandTimeoutMs = 240_000;

/** A person who types commands, repeats one that was interrupted, and after an error does only what it advises. */
export class Operator {
  /** How many interruptions came before their command had ended. */
  interrupted = 0;
  adviceFollowed = 0;
  private readonly cluster: HostCluster;
  private readonly log: (line: string) => void;

  constructor(cluster: HostCluster, log: (line: string) => void) {
    this.cluster = cluster;
    this.log = log;
  }

  /** Resolves when `orrery` with these arguments has succeeded. Throws for an error without known advice, and where the advice does not help. */
  async type(host: Host, typed: readonly string[], interruption?: Interruption): Promise<Outcome> {
    const args = [...typed];
    const finished = interruption && (await this.interrupt(host, args, interruption));
    if (finished) return finished;
    for (let attempt = 1; ; attempt++) {
      const outcome = await host.run([...host.orreryCommand, ...args], '', commandTimeoutMs);
      if (outcome.exitCode === 0) return outcome;
      const failure = `${host.name}: orrery ${args.join(' ')}\n${outcome.stderr.trim()}`;
      const [words, follow] = this.advice().find(([known]) => known.test(outcome.stderr)) ?? [];
      if (!words || !follow || attempt === attemptsMax) throw new Error(`no advice helps after ${failure}`);
      this.log(`follows the advice of ${failure}`);
      this.adviceFollowed++;
      await follow(host, words.exec(outcome.stderr)?.[1] ?? '', args);
      if (isDone(args, outcome)) return outcome;
    }
  }

  /** Runs the deletion that the output of `orrery host remove` names, or else the manual's. */
  async deleteData(host: Host, { stdout }: Outcome): Promise<void> {
    const [command = 'orrery down --remove'] = /orrery down --remove --data \/\S+/.exec(stdout) ?? [];
    await this.type(host, command.split(' ').slice(1));
  }

  /** As its unit would after a boot. */
  async start(host: Host): Promise<void> {
    await this.type(host, this.cluster.startOf(host));
  }

  /** Resolves with the outcome of a command that has succeeded before the interruption. */
  private async interrupt(host: Host, args: readonly string[], { kind, afterMs }: Interruption) {
    const script = 'echo $$ > /run/typed.pid; exec orrery "$@"';
    const running = host.run(['sh', '-c', script, 'sh', ...args], '', commandTimeoutMs);
    const early = await Promise.race([running, sleep(afterMs)]);
    if (early) return early.exitCode === 0 ? early : undefined;
    this.log(`${kind} on ${host.name} after ${afterMs} ms of orrery ${args[0]}`);
    this.interrupted++;
    if (kind === 'kill') await host.shell('kill -9 $(cat /run/typed.pid) || true');
    else await host.cutPower();
    const outcome = await running;
    if (kind === 'power') {
      await host.boot();
      const startsItself = ['up', 'join', 'restore'].includes(args[0] ?? '');
      if (this.cluster.members.includes(host) && !startsItself) await this.start(host);
    }
    return outcome.exitCode === 0 && kind === 'kill' ? outcome : undefined;
  }

  private advice(): Advice[] {
    const { cluster } = this;
    const named = (node: string) => cluster.network.hosts.find(({ nodeName }) => nodeName === node) as Host;
    return [
      [/delete its data with (orrery down --remove --data \S+)/, (host, command) => host.shell(command)],
      [
        /run orrery host remove (\S+) on a server/,
        async (host, node) => succeeded(await cluster.server(host).orrery('host', 'remove', node)),
      ],
      [/^ {2}(\S+): .*; start it, or run/m, (_, node) => this.start(named(node))],
      [/so choose another name/, async (_, __, args) => args.splice(1, 1, `${args[1]}-again`)],
      [/(\S+) is not empty: stop the cluster and move it away/, (host, path) => host.shell('mv "$1" "$1.away"', path)],
      [/status shows (it|the cluster)/, (host) => eventually('it is healthy', () => isHealthy(host))],
      [/start it with orrery up/, (host) => this.start(host)],
      [/has no host \S+; orrery status lists the hosts/, async () => undefined],
    ];
  }
}

/** An interrupted command may have done its work. */
function isDone([verb]: readonly string[], { stderr }: Outcome): boolean {
  if (verb === 'up' || verb === 'join') return stderr.includes('status shows');
  return verb === 'host' && stderr.includes('has no host');
}

async function isHealthy(host: Host): Promise<boolean> {
  return Boolean(succeeded(await host.orrery('status', '--check')));
}

import { writeSync } from 'node:fs';
import { uptime } from 'node:os';
import { type Random, SeededRandom } from '@orrery/runtime';
import { eventually } from '../../support/eventually.ts';
import { succeeded } from '../../support/orrery-command.ts';
import type { TestMachine } from '../../support/test-machine.ts';
import type { DeployedCluster } from '../deployed-cluster.ts';
import type { DeploymentLoad } from './deployment-load.ts';

export type StepKind = 'roll' | 'scale' | 'scale storage' | 'lose volume' | 'rotate';

/** What a step may choose from. */
export interface Targets {
  readonly kinds: readonly StepKind[];
  readonly rolled: readonly string[];
  readonly scaled: readonly string[];
  /** Pods. */
  readonly withVolume: readonly string[];
}

export interface StepReport {
  readonly step: string;
  /** The longest time without an acknowledged write. */
  readonly stopSeconds: number;
}

const repeatsMax = 3;

/** Operates a deployment under load as its guide says, and interrupts half of the steps. */
export class Campaign {
  private random: Random = new SeededRandom(0);

  constructor(
    private readonly machine: TestMachine,
    private readonly cluster: DeployedCluster,
    private readonly load: DeploymentLoad,
    private readonly targets: Targets,
  ) {}

  /** Takes each kind equally often, in an order that follows from the seed. */
  async run(seed: number, steps: number): Promise<StepReport[]> {
    this.random = new SeededRandom(seed);
    const { kinds } = this.targets;
    const left = Array.from({ length: steps }, (_, at) => kinds[at % kinds.length] ?? 'roll');
    const reports: StepReport[] = [];
    while (left.length > 0) {
      const [kind = 'roll'] = left.splice(this.random.integer(left.length), 1);
      const from = uptime();
      const step = await this.take(kind, left.length % 2 === 0);
      await this.load.untilServed();
      const { stopSeconds, failures } = this.load.outage('writes', from);
      const figures = `took ${(uptime() - from).toFixed()} s, stopped writes for ${stopSeconds.toFixed(1)} s, failed ${failures}`;
      writeSync(2, `seed ${seed}: ${step} ${figures}\n`);
      reports.push({ step, stopSeconds });
    }
    return reports;
  }

  private async take(kind: StepKind, isInterrupted: boolean): Promise<string> {
    const target = await this.carryOut(kind, isInterrupted);
    return [kind, target, isInterrupted && '(interrupted)'].filter(Boolean).join(' ');
  }

  private async carryOut(kind: StepKind, isInterrupted: boolean): Promise<string> {
    const { cluster, targets } = this;
    switch (kind) {
      case 'roll': {
        const workload = this.oneOf(targets.rolled);
        await cluster.outer('rollout', 'restart', workload);
        if (isInterrupted) await cluster.outer('rollout', 'undo', workload);
        await this.untilRolledOut(workload);
        return workload;
      }
      case 'scale': {
        const workload = this.oneOf(targets.scaled);
        const replicas = (await this.replicasOf(workload)) === 2 ? 3 : 2;
        if (isInterrupted) await cluster.outer('scale', workload, `--replicas=${replicas + 1}`);
        await cluster.outer('scale', workload, `--replicas=${replicas}`);
        await this.untilRolledOut(workload);
        return `${workload} to ${replicas}`;
      }
      case 'scale storage': {
        const members = String((await this.replicasOf('statefulset/storage')) === 3 ? 4 + this.random.integer(2) : 3);
        await this.command(isInterrupted, 'scale-storage', cluster.folder, members);
        return `to ${members}`;
      }
      case 'lose volume': {
        const pod = this.oneOf(targets.withVolume);
        await cluster.loseVolume(pod);
        if (isInterrupted) await cluster.outer('delete', `pod/${pod}`);
        await this.untilRolledOut(`statefulset/${pod.replace(/-\d+$/, '')}`);
        return pod;
      }
      case 'rotate':
        await this.command(isInterrupted, 'rotate', cluster.folder);
        return '';
    }
  }

  /** Kills its first run where that is wanted, and repeats it where its message says so. */
  private async command(isInterrupted: boolean, ...words: string[]): Promise<void> {
    const line = this.cluster.commandLine('deployment', ...words);
    if (isInterrupted) await this.machine.run(['timeout', '--signal=KILL', `${2 + this.random.integer(6)}`, ...line]);
    for (let repeat = 0; ; repeat++) {
      const outcome = await this.machine.run(line, '', 330_000);
      if (repeat === repeatsMax || !outcome.stderr.includes('repeat this command')) return void succeeded(outcome);
      writeSync(2, outcome.stderr);
    }
  }

  private async untilRolledOut(workload: string): Promise<void> {
    await eventually(`${workload} is rolled out`, async () =>
      Boolean(await this.cluster.outer('rollout', 'status', '--timeout=80s', workload)),
    );
  }

  private async replicasOf(workload: string): Promise<number> {
    return Number(await this.cluster.outer('get', workload, '-o=jsonpath={.spec.replicas}'));
  }

  private oneOf(items: readonly string[]): string {
    return items[this.random.integer(items.length)] ?? '';
  }
}

import type { Milliseconds } from '@orrery/runtime';
import type { Chaos } from '../../chaos.ts';
import type { ServiceInstance } from '../../cluster/chaos-cluster.ts';
import { CellRun } from './cell-run.ts';
import { byPreference, chooseTarget } from './cell-target.ts';
import { MatrixProbes } from './matrix-probes.ts';
import type { CellRunner } from './matrix-result.ts';
import { keepBusy } from './service-work.ts';

/** Judges each cell by the cluster's writes, scheduling, DNS and Ingress. */
export class ProbedCells implements CellRunner {
  private readonly probes: MatrixProbes;

  constructor(
    private readonly chaos: Chaos,
    private readonly candidates: readonly ServiceInstance[],
    private readonly durationMax: Milliseconds,
    private readonly signal: AbortSignal,
  ) {
    this.probes = new MatrixProbes(chaos.cluster, signal);
  }

  start(warn: (warning: string) => void): Promise<void> {
    const { instances } = this.chaos.cluster;
    const [kubelet] = byPreference(instances.filter((one) => one.service.name === 'kubelet' && !one.isExcused));
    return this.probes.start(kubelet?.instance, warn);
  }

  async run(service: string, fault: string) {
    const { chaos, probes, durationMax, signal } = this;
    const { struck, target } = await chooseTarget(chaos.cluster, service, this.candidates);
    if (struck.service.perNode) await probes.moveTo(struck.instance);
    const over = new AbortController();
    const work = keepBusy(chaos.cluster, probes.stage, struck, AbortSignal.any([signal, over.signal]));
    try {
      const cell = await new CellRun(chaos, probes, { struck, target, fault, durationMax }, signal).run();
      // The next cell would be charged with it.
      const end =
        cell.unrecovered && `the cluster did not recover from ${fault} of ${cell.instance}: ${cell.unrecovered}`;
      return { cell, end };
    } finally {
      over.abort();
      await work;
    }
  }

  close(): Promise<void> {
    return this.probes.close();
  }
}

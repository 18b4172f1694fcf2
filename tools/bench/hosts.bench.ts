import type { StepResult } from '../../test/hosts/campaign/campaign.ts';
import { plannedRounds } from '../../test/hosts/campaign/plan.ts';
import { worstOf } from '../../test/hosts/load/attempts.ts';
import type { ClientKind } from '../../test/hosts/load/load.ts';
import { onPath } from '../setup/on-path.mjs';
import type { Bench, Benchmark, Figure } from './report/figure.ts';
import { standingTargets } from './report/standing-targets.ts';

const binaries = ['go', 'haproxy', 'runc', 'kubectl'];
const clients: readonly (readonly [ClientKind, string])[] = [
  ['writes', 'writes'],
  ['dns', 'DNS'],
  ['ingress', 'Ingress'],
  ['events', 'events'],
  ['api', "pods' API requests"],
];

export const hosts: Benchmark = {
  name: 'hosts',
  about: 'three servers and two workers under load, while each loses power, is partitioned, reboots and is replaced',
  async run({ progress }: Bench): Promise<Figure[]> {
    const { hostLoss, serverMemory, workerMemory } = standingTargets;
    if (process.getuid?.() !== 0 || !binaries.every((name) => onPath(name))) {
      const note = `needs root, ${binaries.join(', ')}`;
      return [hostLoss, serverMemory, workerMemory].map((target) => ({ ...target, value: undefined, note }));
    }
    const rounds = plannedRounds();
    // These load every service, which the other benchmarks' process should not hold.
    const { Campaign } = await import('../../test/hosts/campaign/campaign.ts');
    const { HostNetwork } = await import('../../test/hosts/harness/host-network.ts');
    const { idleMegabytes, steps, acknowledged } = await new Campaign(new HostNetwork(5), progress).run(rounds);
    const powerCuts = steps.filter(({ fault, delayMs }) => fault === 'power' && delayMs === 0);
    const groups = Map.groupBy(steps, ({ fault, delayMs }) =>
      delayMs > 0 ? `any fault, ${delayMs} ms of delay` : fault,
    );
    return [
      { ...hostLoss, ...longestStop(powerCuts, ['writes', 'dns', 'ingress']) },
      ...[...groups].flatMap(([group, own]) =>
        clients.map(([kind, title]) => ({
          name: `longest stop of ${title}: ${group}`,
          unit: 's',
          ...longestStop(own, [kind]),
        })),
      ),
      { ...serverMemory, value: idleMegabytes.server },
      { ...workerMemory, value: idleMegabytes.worker },
      { name: 'acknowledged writes, none lost', value: acknowledged.writes, unit: 'writes' },
      { name: 'acknowledged events, none lost', value: acknowledged.events, unit: 'events' },
    ];
  },
};

function longestStop(steps: readonly StepResult[], kinds: readonly ClientKind[]): Pick<Figure, 'value' | 'note'> {
  if (steps.length === 0) return { value: undefined, note: 'no such fault was chosen' };
  const { stopSeconds, failures, requests } = worstOf(
    steps.flatMap(({ outages }) => kinds.flatMap((kind) => outages.get(kind) ?? [])),
  );
  return { value: stopSeconds, note: `${steps.length} faults; ${failures} of ${requests} requests failed` };
}

import { describe, expect, it } from '@jest/globals';
import { nodeNames } from '@orrery/cluster/basics';
import { type PlannedServices, shownServices } from './shown-services.ts';

function shown(nodes: number, { without = '', processes = false } = {}): string[] {
  const plans: PlannedServices['plans'] = [
    { service: 'scheduler' as const, unit: 'scheduler-1', role: 'scheduler' },
    ...nodeNames(nodes).flatMap((node) =>
      (['container-runtime', 'kubelet'] as const).map((service) => ({
        service,
        unit: `${service}-${node}`,
        role: { service, node },
      })),
    ),
  ].filter(({ unit }) => unit !== without);
  const units = [
    { service: 'nats', instance: 'nats' },
    ...plans.map(({ service, unit }) => ({ service, instance: unit })),
  ];
  return shownServices(units, { plans, processes }).map(
    (one) => `${one.instance} ${one.node} ${one.tier} ${one.logFile}`,
  );
}

describe('the services that get a mirror pod', () => {
  it('include the node services of five nodes at most', () => {
    const services = shown(250);
    expect(services).toHaveLength(2 + 5 * 2);
    expect(services.at(-1)).toBe('kubelet-node-5 node-5 node orrery.log');
  });

  it('are not bound to a node with a kubelet from elsewhere', () => {
    expect(shown(2, { without: 'kubelet-node-1', processes: true })).toEqual([
      'nats node-2 control-plane orrery.log',
      'scheduler-1 node-2 control-plane scheduler-1.log',
      'container-runtime-node-2 node-2 node container-runtime-node-2.log',
      'kubelet-node-2 node-2 node kubelet-node-2.log',
    ]);
    expect(shown(1, { without: 'kubelet-node-1' })).toEqual([]);
  });
});

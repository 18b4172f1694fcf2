import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { nodeWith, podWith } from './cluster.fixture.ts';
import { ClusterCache } from './cluster-cache.ts';
import type { PodInfo } from './node-info.ts';
import { NodeTally } from './node-tally.ts';

const names = ['a', 'b', 'c', 'd'];
const nodeName = fc.constantFrom(...names);
const steps = fc.array(
  fc.oneof(
    fc.record({ kind: fc.constant('pod' as const), node: nodeName }),
    fc.record({ kind: fc.constant('pod gone' as const), index: fc.nat() }),
    fc.record({ kind: fc.constant('node' as const), node: nodeName }),
    fc.record({ kind: fc.constant('node gone' as const), node: nodeName }),
    fc.record({ kind: fc.constant('look' as const) }),
  ),
  { maxLength: 60 },
);

it('has the same sum as counting everything anew, whatever happens in between', async () => {
  await fc.assert(
    fc.property(steps, (all) => {
      const cache = new ClusterCache();
      const running: PodInfo[] = [];
      let sum = 0;
      const tally = new NodeTally<number>({
        of: ({ podCount }) => podCount,
        count: (pods, sign) => {
          sum += sign * pods;
        },
      });
      for (const step of [...all, { kind: 'look' as const }]) {
        if (step.kind === 'node') cache.setNode(nodeWith({ name: step.node }).node);
        else if (step.kind === 'node gone') cache.removeNode(step.node);
        else if (step.kind === 'pod') {
          const pod = podWith();
          running.push(pod);
          cache.setPod(pod, step.node);
        } else if (step.kind === 'pod gone') {
          const [gone] = running.splice(step.index % Math.max(1, running.length), 1);
          if (gone) cache.removePod(gone.uid);
        } else {
          const nodes = cache.snapshot();
          tally.update(nodes);
          expect(sum).toBe(nodes.reduce((pods, { podCount }) => pods + podCount, 0));
        }
      }
    }),
    { numRuns: 200 },
  );
});

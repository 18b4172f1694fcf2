import { expect, it } from '@jest/globals';
import type { Node } from '@orrery/api/objects';
import { type ClusterSpec, withDefaults } from '@orrery/cluster/basics';
import { resolvedOptions } from '../../../options/up-options.ts';
import { type CheckResult, failed, passed, type Step, steps } from './check-result.ts';
import { chooseNodes } from './choose-nodes.ts';
import { clusterReport, reportLines } from './cluster-report.ts';

const node = (name: string, status: string, containerRuntimeVersion = 'orrery://1') =>
  ({
    metadata: { name },
    status: { conditions: [{ type: 'Ready', status }], nodeInfo: { containerRuntimeVersion } },
  }) as Node;
const allPassed = (Object.keys(steps) as Step[]).map((step) => passed({ step }));

function reported(results: readonly CheckResult[], spec: ClusterSpec = {}) {
  const options = withDefaults(resolvedOptions({ containers: 'runc', nodeIps: ['192.0.2.1'], ...spec }));
  const report = clusterReport(results, { podCidr: '10.244.0.0/16', nodeIps: ['192.0.2.1', '192.0.2.2'], options });
  return { ...report, text: reportLines(report, (_, text) => text).join('\n') };
}

it('is no success where all pods are simulated', () => {
  const { chosen, results } = chooseNodes([node('a', 'True', 'orrery-simulated://1')]);
  const { ok, text } = reported(results);
  expect([chosen, ok]).toEqual([[], false]);
  expect(text).toMatch(/simulated on 1 of 1 nodes.*untested {2}dns.*Nothing was tested/s);
});

it('is incomplete with a node that is not Ready', () => {
  const { chosen, results } = chooseNodes([node('a', 'True'), node('b', 'Unknown')]);
  expect(chosen).toEqual(['a']);
  expect(reported(allPassed)).toMatchObject({ ok: true, complete: true });
  expect(reported([...allPassed, ...results])).toMatchObject({
    ok: true,
    complete: false,
    text: expect.stringMatching(/untested {2}nodes: b: the node is not Ready.*incomplete/s),
  });
});

it('names the pair, the step, and one cure for each cause', () => {
  const subject = { from: 'b', to: 'a', address: '192.0.2.1:4000' };
  const { ok, text, cures } = reported([
    ...allPassed,
    failed({ ...subject, step: 'dns' }, 'input-blocked', 'timed out'),
    ...[1400, 1280].map((bytes) => failed({ ...subject, step: 'packets' }, 'mtu', 'lost', bytes)),
  ]);
  expect([ok, cures.length]).toEqual([false, 2]);
  expect(text).toContain('failed    dns: from b to a (192.0.2.1:4000): timed out');
  expect(text).not.toContain(steps.dns);
  expect(text).toContain('for source in 192.0.2.1 192.0.2.2; do firewall-cmd');
  expect(text).toContain('mtu 1280');
});

it.each([
  [undefined, '6460:6499'],
  ['7000-7039', '7000:7039'],
  ['random', '32768:60999'],
])('with --server-ports %s, a cure opens the ports %s', (serverPorts, range) => {
  const { text } = reported([failed({ step: 'dns' }, 'input-blocked', 'timed out')], { serverPorts });
  expect(text).toContain(`ufw allow proto udp from $source to any port 4789,${range};`);
});

/**
 * @needs linux, kubectl
 * @ordered
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { ExperimentResult } from '@orrery/chaos';
import { openRecording } from '@orrery/history';
import { User } from '../support/command-user.ts';

const user = new User();
const orrery = (line: string) => user.orrery(...line.replace(/( -- |$)/, ' --name=dev$1').split(' '));

beforeAll(() => user.orrery('up', 'dev', '--bus=memory', '--kubernetes-version=1.33', '--kubeconfig-merge'));
afterAll(() => user.leave());

it('records an experiment with its result, whose Events lie within the run after an advance', async () => {
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web' },
    spec: { containers: [{ name: 'web', image: 'web' }] },
  };
  const spec = {
    question: 'Does the scheduler’s clock hold up writes?',
    faults: [{ kind: 'clock', service: 'scheduler', offset: '1s', duration: '2s' }],
    changes: [{ apply: pod }],
    probes: [{ kind: 'writes' }],
  };
  const experiment = {
    apiVersion: 'chaos.orrery.local/v1',
    kind: 'Experiment',
    metadata: { name: 'skew' },
    spec,
  };
  writeFileSync(join(user.home, 'skew.json'), JSON.stringify(experiment));
  await orrery('time advance 5m');
  const result: ExperimentResult = JSON.parse(await orrery('chaos run skew.json --recording=run.orrery --json'));

  const times = result.happenings.flatMap(({ source, at }) => (source === 'event' ? at : []));
  expect(times).not.toEqual([]);
  expect(Math.max(...times) - result.to).toBeLessThan(120_000);
  const recording = await openRecording(join(user.home, 'run.orrery'));
  const operations = await recording.operations();
  expect(operations).toMatchObject(
    ['advance', 'experiment', 'fault'].map((kind) => ({ kind, user: 'kubernetes-admin' })),
  );
  expect(await recording.detailsOf(operations[1]?.id ?? '')).toMatchObject({ result });
}, 120_000);

it('serves a moment before an upgrade with the version that it had, and names the upgrade', async () => {
  const before = await user.run('kubectl', 'create', 'configmap', 'old', '-ojsonpath={.metadata.resourceVersion}');
  await user.orrery('upgrade', 'dev', '--kubernetes-version=1.38');
  await user.run('kubectl', 'create', 'configmap', 'new');
  const minorAt = async (when: string) => JSON.parse(await orrery(`at ${when} -- kubectl get --raw /version`)).minor;

  expect([await minorAt(before), await minorAt('now')]).toEqual(['33', '38']);
  for (const object of ['clusterrole/system:kube-scheduler', 'node/node-1 status.nodeInfo.kubeletVersion'])
    expect(await orrery(`why ${object}`)).toContain('kubernetes-admin upgraded Kubernetes from 1.33 to 1.38');
}, 120_000);

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { lastRelease } from '../../releases/releases.ts';
import { type Outcome, succeeded } from '../../support/orrery-command.ts';
import { TestMachine } from '../../support/test-machine.ts';
import { noLosses } from '../../support/writers.ts';
import { containers, exampleCluster, underLoad } from './example-under-load.ts';
import type { LoadReport } from './load.fixture.ts';
import { buildRelease } from './released-version.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-released-'));
/** The directory of the release's build. */
let released: string;
let machine: TestMachine;
let untouched: string;
let stopFile: string;

afterAll(() => rmSync(folder, { recursive: true }));

beforeEach(async () => {
  machine = new TestMachine();
  stopFile = join(dirname(machine.data), 'stop');
  await machine.start();
  untouched = await machine.state();
});
afterEach(async () => {
  writeFileSync(stopFile, '');
  await machine.remove();
}, 60_000);

/** The services that run programs of the release. */
async function releasedInstances(): Promise<string[]> {
  const units: { instance: string; processId: number }[] = JSON.parse(
    succeeded(await machine.orrery('status', '--json')),
  );
  const isReleased = (id: number) =>
    id > 0 && readFileSync(`/proc/${id}/cmdline`, 'utf8').includes(`${released}/apps/`);
  return units.filter(({ processId }) => isReleased(processId)).map(({ instance }) => instance);
}

/** Polls `orrery status` for as long as the upgrade runs. */
async function statusShows(text: string, upgrading: Promise<Outcome>): Promise<void> {
  while (!(await machine.orrery('status', '--json')).stdout.includes(text)) {
    const ended = await Promise.race([upgrading, setTimeout(400)]);
    if (ended) throw new Error(`the upgrade ended before the status showed ${text}: ${ended.stderr}${ended.stdout}`);
  }
}

async function expectNothingLost(report: LoadReport, before: readonly string[]): Promise<void> {
  expect(report).toMatchObject({ losses: noLosses, pages: { failed: 0 } });
  expect(Math.min(report.acknowledged, report.pages.fetched)).toBeGreaterThan(0);
  expect(before).toHaveLength(3);
  expect(await containers(machine)).toEqual(before);
  expect(await releasedInstances()).toEqual([]);
  // The new version can also end what the old one has begun.
  await machine.kubectl('delete', 'pods', '-l=app=hello', '--grace-period=1');
  await machine.kubectl('rollout', 'status', 'deployment/hello');
  succeeded(await machine.orrery('down'));
  expect(await machine.state()).toBe(untouched);
}

const nodeServices = ['container-runtime', 'pod-network', 'kubelet', 'kube-proxy'].map(
  (service) => `${service}-node-1`,
);

describe('orrery upgrade, from the last release', () => {
  const command = () => join(released, 'apps/orrery/bin/orrery.js');
  beforeAll(async () => {
    released = await buildRelease(lastRelease, folder);
  }, 600_000);

  it('replaces service by service, waits at one that does not start, and loses no write and no container', async () => {
    const url = await exampleCluster(machine, command(), '--processes', '--storage-replicas=3');
    const before = await containers(machine);
    // The new cluster DNS cannot open its log. Meanwhile the old node works for the new control plane.
    const obstacle = join(machine.data, 'logs/dns-1.log');
    rmSync(obstacle, { force: true });
    mkdirSync(obstacle);

    const report = await underLoad(machine, url, async () => {
      const upgrading = machine.orrery('upgrade');
      await statusShows('logs/dns-1.log', upgrading);
      const waiting = await releasedInstances();
      expect(waiting).toEqual(expect.arrayContaining(nodeServices));
      expect(waiting.join()).not.toMatch(/storage|apiserver|scheduler/);
      await machine.kubectl('run', 'between', '--image=orrery.local/hello:1');
      await machine.kubectl('wait', '--for=condition=Ready', 'pod/between');
      rmSync(obstacle, { recursive: true });
      const printed = succeeded(await upgrading);
      expect(printed).toMatch(/storage-1 .*storage-3 .*apiserver-1 .*scheduler-1 .*kubelet-node-1 .*upgraded from \d/s);
      expect(printed).toContain(
        ` to ${succeeded(await machine.orrery('version'))
          .replace('orrery', '')
          .trim()} in `,
      );
    });

    await expectNothingLost(report, before);
  }, 240_000);

  it('replaces the one process of a default cluster, and loses no write and no container', async () => {
    const url = await exampleCluster(machine, command());
    const before = await containers(machine);
    const report = await underLoad(machine, url, async () => void succeeded(await machine.orrery('upgrade')));
    await expectNothingLost(report, before);
  }, 180_000);

  it("keeps a hostPath on the host's own directory, also for a new pod after a restart", async () => {
    await exampleCluster(machine, command());
    const path = join(machine.folder, 'ledger');
    const spec = {
      terminationGracePeriodSeconds: 0,
      volumes: [{ name: 'ledger', hostPath: { path, type: 'DirectoryOrCreate' } }],
      containers: [
        { name: 'main', image: 'orrery.local/hello:1', volumeMounts: [{ name: 'ledger', mountPath: '/ledger' }] },
      ],
    };
    const inNewPod = async (name: string, script: string) => {
      await machine.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
      await machine.kubectl('wait', '--for=condition=Ready', '--timeout=2m', `pod/${name}`);
      return machine.inPod(name, script);
    };
    await inNewPod('before', 'echo one > /ledger/lines');

    succeeded(await machine.orrery('upgrade'));
    await inNewPod('upgraded', 'echo two >> /ledger/lines');
    succeeded(await machine.orrery('down'));
    succeeded(await machine.orrery('up'));

    expect(await inNewPod('restarted', 'cat /ledger/lines')).toBe('one\ntwo');
    expect(await machine.shell('cat "$1/lines"', path)).toBe('one\ntwo');
  }, 240_000);
});

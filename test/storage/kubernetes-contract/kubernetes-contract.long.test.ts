/**
 * Kubernetes' storage contract tests, with kube-apiserver's etcd3 store over our etcd API. etcd 3.5.24 passes all of them, so none is excused.
 * To run them against the etcd on `PATH`, set `ORRERY_TEST_STORAGE=etcd` and `ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL=1s`.
 * @needs linux, go
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from '@jest/globals';
import { SystemTimers } from '@orrery/runtime';
import { EtcdCluster } from '@orrery/testing';
import { goProgram } from '../../support/go-program.ts';
import { run, succeeded } from '../../support/orrery-command.ts';
import { StorageServers } from '../etcd/storage-servers.ts';

/** Upstream's functions that have no test here, and why. */
const notRun = {
  RunBenchmarkStoreList: 'a benchmark',
  RunBenchmarkStoreListCreate: 'a benchmark',
  RunBenchmarkStoreStats: 'a benchmark',
  RunTestOptionalWatchBookmarksWithCorrectResourceVersion: "only kube-apiserver's watch cache sends those bookmarks",
};

const directory = join(import.meta.dirname, 'go');
const tests = functionsIn(join(directory, 'contract_test.go'), /^func Test(\w+)/gm);
/** In place of ten minutes, for which no test waits. */
const progressIntervalMs = 1_000;

let program: string;
beforeAll(async () => {
  program = await goProgram(directory, 'test', '-c');
}, 1_800_000);

it("accounts for each of upstream's functions", async () => {
  const listed = await run('go', ['-C', directory, 'list', '-f', '{{.Dir}}', 'k8s.io/apiserver/pkg/storage/testing']);
  succeeded(listed);
  const upstream = listed.stdout.trim();
  const offered = readdirSync(upstream).flatMap((file) => functionsIn(join(upstream, file), /^func (Run\w+)/gm));
  expect([...tests, ...Object.keys(notRun)].sort()).toEqual(offered.sort());
}, 120_000);

it.concurrent.each(tests)(
  'passes %s',
  async (name) => {
    const { endpoints, stop } = await startEmptyCluster();
    try {
      const env = { ...process.env, ETCD_ENDPOINTS: endpoints.join() };
      const { stdout, stderr } = await run(program, ['-test.v', `-test.run=^Test${name}$`], { env });
      expect(stdout + stderr).toContain(`--- PASS: Test${name} `);
    } finally {
      await stop();
    }
  },
  180_000,
);

function functionsIn(file: string, pattern: RegExp): string[] {
  if (!file.endsWith('.go')) return [];
  return [...readFileSync(file, 'utf8').matchAll(pattern)].map(([, name = '']) => name);
}

async function startEmptyCluster(): Promise<{ endpoints: string[]; stop: () => Promise<void> }> {
  if (process.env.ORRERY_TEST_STORAGE === 'etcd') {
    const etcd = await EtcdCluster.start();
    return { endpoints: etcd.endpoints, stop: () => etcd.close() };
  }
  // A follower forwards writes and confirms reads with the leader. As in upstream's own runs, the client talks to one member.
  const servers = await StorageServers.start(3, { electionTimeoutMs: 3_000 }, undefined, new FrequentProgress());
  return { endpoints: [servers.endpoint(servers.follower)], stop: () => servers.stop() };
}

class FrequentProgress extends SystemTimers {
  override every(intervalMs: number, callback: () => void) {
    return super.every(intervalMs === 600_000 ? progressIntervalMs : intervalMs, callback);
  }
}

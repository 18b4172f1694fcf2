/**
 * @needs opensearch, unshare, curl
 */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { succeeded } from '../support/orrery-command.ts';
import { TestMachine } from '../support/test-machine.ts';
import { OpenSearch, openSearchUrl } from './opensearch.ts';

jest.setTimeout(240_000);

const machine = new TestMachine();
const openSearch = new OpenSearch(machine);
const collector = 'log-collector-node-1';

interface Found {
  readonly hits: { readonly hits: { readonly _source: { readonly message: string; readonly json?: object } }[] };
}

beforeAll(async () => {
  await machine.start();
  await openSearch.start();
  const rotation = { containerLogMaxSize: '256Ki', containerLogMaxFiles: 4, containerLogMonitorInterval: '3s' };
  const kubeletConfig = join(machine.data, '../kubelet.json');
  writeFileSync(kubeletConfig, JSON.stringify(rotation));
  await machine.up('--processes', '--kubelet-config', kubeletConfig, '--log-elasticsearch', openSearchUrl);
  await openSearch.ready();
});
afterAll(async () => {
  await openSearch.remove();
  await machine.remove();
});

function pod(name: string, labels: object, script: string): object {
  const containers = [{ name: 'app', image: 'orrery.local/hello:1', command: ['sh', '-c', script] }];
  const spec = { containers, restartPolicy: 'Never', terminationGracePeriodSeconds: 0 };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, labels }, spec };
}

/** The documents that match, oldest first, once there are at least `count`. */
async function documents(term: object, count: number) {
  const query = { term };
  await eventually(`${count} documents match ${JSON.stringify(term)}`, async () => {
    await openSearch.post('/orrery-logs-*/_refresh');
    return (await openSearch.post<{ count: number }>('/orrery-logs-*/_count', { query })).count >= count;
  });
  const found = [];
  const search = { query, size: 10_000, sort: ['@timestamp', 'rank'], _source: ['message', 'json'] };
  type Page = Found & { _scroll_id: string };
  let page = await openSearch.post<Page>('/orrery-logs-*/_search?scroll=1m', search);
  while (page.hits.hits.length > 0) {
    found.push(...page.hits.hits.map(({ _source }) => _source));
    page = await openSearch.post<Page>('/_search/scroll', { scroll: '1m', scroll_id: page._scroll_id });
  }
  return found;
}

it("finds a pod's lines by label, also where their fields conflict", async () => {
  const labels = { app: 'shop', 'app.kubernetes.io/name': 'till', release: '2026-01-01' };
  const lines = ['hello', '{"order":1}', '{"order":{"id":2}}', '{"order":3,"order":4}'];
  await machine.apply(
    pod('till', labels, lines.map((line) => `echo '${line}'`).join(';')),
    pod('other', { app: 'other', release: 'stable' }, 'echo other'),
  );
  const found = await documents({ 'kubernetes.labels.app_kubernetes_io/name': 'till' }, lines.length);
  expect(found.map(({ message }) => message)).toEqual(lines);
  expect(found.map(({ json }) => json)).toEqual([undefined, { order: 1 }, undefined, undefined]);
  expect(await documents({ 'kubernetes.labels.release': 'stable' }, 1)).toEqual([{ message: 'other' }]);
});

it('ships the logs of the services', async () => {
  const found = await documents({ orrery_service: 'scheduler-1' }, 1);
  expect(found.map(({ json }) => json)).toContainEqual(expect.objectContaining({ message: 'service started' }));
});

it('has each of 100,000 lines once, after rotations, kill -9 and outages', async () => {
  const script = `for i in $(seq 0 9); do
    until [ -e /tmp/go-$i ]; do sleep 0.05; done; seq $((i * 10000 + 1)) $((i * 10000 + 10000)); done; sleep 600`;
  await machine.apply(pod('counter', { app: 'counter' }, script));
  await machine.kubectl('wait', '--for=condition=Ready', 'pod/counter', '--timeout=60s');
  const uid = await machine.kubectl('get', 'pod/counter', '-o', 'jsonpath={.metadata.uid}');
  const folder = join(machine.data, `nodes/node-1/logs/default_counter_${uid}/app`);
  const rotated = () =>
    readdirSync(folder)
      .filter((name) => /^0\.log\.[\d-]+$/.test(name))
      .join();
  const orrery = async (verb: string) => succeeded(await machine.orrery(verb, collector));
  const firewall = (verb: string) =>
    machine.shell(`iptables ${verb} INPUT -p tcp --dport 9200 -j REJECT --reject-with tcp-reset`);
  let bursts = 0;
  /** Each burst is more than the kubelet keeps in one file. */
  const burst = async (during?: () => Promise<unknown>) => {
    const before = rotated();
    await machine.inPod('counter', `touch /tmp/go-${bursts++}`);
    await during?.();
    await eventually('the kubelet rotates the log', async () => ![before, ''].includes(rotated()));
  };

  await burst();
  await burst(() => orrery('kill'));
  await firewall('-I');
  await burst();
  await burst(() => orrery('kill'));
  await burst();
  await orrery('stop');
  await burst();
  await burst();
  expect(readdirSync(folder).filter((name) => name.endsWith('.gz'))).toHaveLength(2);
  await orrery('start');
  await burst(() => firewall('-D'));
  await openSearch.post('/orrery-logs-*/_close');
  await burst(() => orrery('kill'));
  await openSearch.post('/orrery-logs-*/_open?expand_wildcards=all');
  await burst();
  await machine.kubectl('delete', 'pod/counter');

  const found = await documents({ 'kubernetes.labels.app': 'counter' }, 100_000);
  expect(found).toHaveLength(100_000);
  expect(found.findIndex(({ message }, at) => message !== String(at + 1))).toBe(-1);
});

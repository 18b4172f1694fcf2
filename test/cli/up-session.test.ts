import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { Deployment, Node, Pod } from '@orrery/api/objects';
import { HttpApiClient, readKubeconfig } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { orreryScript, User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';

const user = new User();
const clients: HttpApiClient[] = [];
afterAll(async () => {
  for (const client of clients) client.close();
  await user.start(orreryScript, 'down').ended;
  await user.leave();
});

async function up(): Promise<HttpApiClient> {
  const kubeconfig = join('.orrery', 'kubeconfig');
  expect(await user.orrery('up', '--nodes=2', '--port=0', '--bus=memory')).toContain(kubeconfig);
  const api = new HttpApiClient(readKubeconfig(readFileSync(join(user.home, kubeconfig), 'utf8')), new SystemTimers());
  clients.push(api);
  return api;
}

describe('a session with orrery up, which needs only Node [ordered]', () => {
  const key = { namespace: 'default', name: 'kiosk' };
  let api: HttpApiClient;
  const pods = async () => (await api.list(Pod, { namespace: 'default' })).items;

  it('starts with Ready nodes and healthy services', async () => {
    api = await up();
    const { items } = await api.list(Node);
    const readiness = items.map(({ status }) => status.conditions?.find(({ type }) => type === 'Ready')?.status);
    expect(readiness).toEqual(['True', 'True']);
    expect(await user.orrery('status', '--check')).toContain('scheduler-1');
  });

  it('schedules no pod while the scheduler is stopped, and rolls out once it is back', async () => {
    await user.orrery('stop', 'scheduler-1');
    const labels = { app: 'kiosk' };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'kiosk' }] } };
    await api.create(Deployment, { metadata: key, spec: { replicas: 2, selector: { matchLabels: labels }, template } });
    await eventually('both pods exist', async () => (await pods()).length === 2);
    expect((await pods()).map(({ spec }) => spec.nodeName)).toEqual([undefined, undefined]);
    await user.orrery('start', 'scheduler-1');
    await eventually('both are ready', async () => (await api.get(Deployment, key))?.status.readyReplicas === 2);
  });

  it('stops serving at down, and has the same pods after the next up', async () => {
    const uids = async () => (await pods()).map(({ metadata }) => metadata.uid);
    const before = await uids();
    await user.orrery('down');
    await expect(user.orrery('status')).rejects.toThrow('no cluster');
    api = await up();
    expect(await uids()).toEqual(before);
  });
});

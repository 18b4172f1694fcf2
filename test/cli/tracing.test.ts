/** @needs kubectl */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { CommandLineCluster, succeeded } from '../support/orrery-command.ts';
import { OtlpReceiver } from '../support/otlp-receiver.ts';

const cluster = new CommandLineCluster();
const kubectl = async (...args: string[]) => succeeded(await cluster.kubectl(kubectlPath(), ...args));
let receiver: OtlpReceiver;

beforeAll(async () => {
  receiver = await OtlpReceiver.start();
  await cluster.up('--bus=memory', `--otlp-endpoint=${receiver.endpoints.http}`);
});
afterAll(async () => {
  await cluster.remove();
  await receiver.stop();
});

it("orrery up --otlp-endpoint traces a user's write, and not the mirror pods of its services", async () => {
  await eventually('a mirror pod runs', async () => (await kubectl('get', 'pods', '-A')).includes('Running'));
  await kubectl('create', 'configmap', 'traced');
  await receiver.find(({ name }) => name.endsWith('/configmaps'));
  const roots = receiver.spans.filter(({ parentSpanId }) => parentSpanId === '');
  expect(roots.map(({ name }) => name)).toEqual(['POST /api/v1/namespaces/{namespace}/configmaps']);
});

import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { User } from '../../support/command-user.ts';
import { repository } from '../../support/orrery-command.ts';

const user = new User();
afterAll(async () => {
  await user.orrery('down');
  await user.leave();
});

const up = (...args: string[]) => user.orrery('up', '--bus=memory', '--port=0', ...args);
const kubectl = (...args: string[]) => user.run('kubectl', '--kubeconfig', '.orrery/kubeconfig', ...args);
const wait = (condition: string, object: string) => kubectl('wait', `--for=${condition}`, object, '--timeout=60s');

it('orrery up with simulated pods completes an application, also after a restart with unreachable backends [needs kubectl] [long]', async () => {
  await up();
  await kubectl('apply', '-f', join(repository, 'test/node/simulated-workloads/application.yaml'));
  await wait('jsonpath={.status.readyReplicas}=1', 'statefulset/shop');
  await wait('jsonpath={.status.loadBalancer.ingress[0].ip}=10.243.1.1', 'service/shop');
  await wait('condition=Available', 'apiservice/v1.shop.example.com');
  expect(await kubectl('api-resources')).toContain('statefulsets');
  await kubectl('create', 'namespace', 'bystander');
  expect(await kubectl('delete', 'namespace', 'bystander', '--timeout=60s')).toContain('deleted');

  await user.orrery('down');
  await up('--simulated-backends=unreachable');
  await wait('condition=Available=False', 'apiservice/v1.shop.example.com');
  await kubectl('rollout', 'restart', 'statefulset/shop');
  expect(await kubectl('rollout', 'status', 'statefulset/shop', '--timeout=60s')).toContain('complete');
});

it('orrery up rejects an unknown mode of --simulated-backends', async () => {
  await expect(up('--simulated-backends=strict')).rejects.toThrow(/--simulated-backends must be .*unreachable/);
});

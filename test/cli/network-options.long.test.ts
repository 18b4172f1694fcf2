/** @needs kubectl */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { User } from '../support/command-user.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';

const user = new User();
const up = 'up --bus memory --port 0';
const orrery = (line: string) => user.orrery(...line.split(' '));
const kubectl = (line: string) => user.run(kubectlPath(), '--kubeconfig=.orrery/kubeconfig', ...line.split(' '));
writeFileSync(join(user.home, 'list.yaml'), '[]');
writeFileSync(
  join(user.home, 'kubelet.yaml'),
  'apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\nmaxPods: 7',
);
afterAll(() => user.leave());

it.each([
  [`${up} --without storage`, 'or an instance of them, not "storage"'],
  [`${up} --kubelet-config list.yaml`, 'list.yaml contains no KubeletConfiguration'],
  [`${up} --cni none`, 'need real containers'],
  [`${up} --nodes 2 --node-ip 192.0.2.1`, 'omit --nodes'],
  ['join http://127.0.0.1', 'the server must be HOST:PORT'],
  ['join 127.0.0.1 --node-name ../up', '--node-name must have'],
  ['token create --ttl soon', '--ttl must be a time'],
])('orrery %s is refused [2 of mistakes]', async (line, message) => {
  await expect(orrery(line)).rejects.toThrow(message);
});

it('simulated nodes have two families, their configuration, and no service that is left out', async () => {
  await orrery(`${up} --dual-stack --nodes 2 --without kubelet-node-2 --kubelet-config kubelet.yaml`);
  expect(await kubectl('get nodes -o jsonpath={..capacity.pods}')).toBe('7');
  await kubectl('create deployment web --image=web');
  await kubectl('rollout status deployment/web');
  expect(await kubectl('get pods -o jsonpath={..podIPs[*].ip}')).toBe('10.244.0.2 fd00:10:244::2');
  await expect(orrery('token create')).rejects.toThrow('--node-ip');
  await orrery('down');
  rmSync(join(user.home, '.orrery'), { recursive: true });
});

/** @needs linux, kubectl */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, jest } from '@jest/globals';
import { User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';

jest.setTimeout(180_000);

const user = new User();
afterAll(() => user.leave());

const kubectl = (cluster: string, ...args: string[]) =>
  user.run('kubectl', `--kubeconfig=.local/state/orrery/${cluster}/kubeconfig`, ...args);
const ledger = `
apiVersion: v1
kind: PersistentVolume
metadata: {name: ssd}
spec:
  local: {path: /ssd}
  capacity: {storage: 5Gi}
  accessModes: [ReadWriteOnce]
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [node-2]}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: journal}
spec: {volumeName: ssd, storageClassName: '', accessModes: [ReadWriteOnce], resources: {requests: {storage: 5Gi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ledger}
spec:
  selector: {matchLabels: {app: ledger}}
  template:
    metadata: {labels: {app: ledger}}
    spec:
      containers: [{name: ledger, image: ledger}]
      volumes: [{name: journal, persistentVolumeClaim: {claimName: journal}}]
`;

it('the documented dump has what blocks a drain: the PDB, and the node of a volume', async () => {
  const [recipe = '', args = ''] = /kubectl (get .*) \| orrery import/.exec(await user.orrery('help', 'import')) ?? [];
  expect(readFileSync('docs/guides/import.md', 'utf8')).toContain(recipe);
  await user.orrery(
    'up',
    'prod',
    '--nodes=2',
    '--bus=memory',
    '--containers=simulated',
    '--port=0',
    '--kubernetes-version=1.35',
  );
  writeFileSync(join(user.home, 'ledger.yaml'), ledger);
  await kubectl('prod', 'apply', '-f', 'ledger.yaml');
  await kubectl('prod', 'create', 'pdb', 'ledger', '--selector=app=ledger', '--max-unavailable=0');
  await kubectl('prod', 'rollout', 'status', 'deployment/ledger');
  writeFileSync(join(user.home, 'dump.json'), await kubectl('prod', ...args.split(' ')));
  await user.orrery('down', 'prod', '--remove');

  const report = await user.orrery('import', 'copy', 'dump.json');
  expect(report).toContain('Kubernetes 1.35, as the original');
  expect(report).not.toMatch(/PodDisruptionBudget|PersistentVolume|invalid/);
  expect(await kubectl('copy', 'get', '--raw=/version')).toContain('v1.35.');
  await user.orrery('settle', '--name=copy');
  await expect(kubectl('copy', 'drain', 'node-1', '--timeout=4s')).rejects.toThrow('disruption budget');

  await kubectl('copy', 'drain', 'node-1', '--disable-eviction');
  await eventually('the replacement waits for the node of its volume', async () =>
    /volume.* node affinity/i.test(await kubectl('copy', 'get', 'pods', '-ojsonpath={..message}')),
  );
  await user.orrery('down', 'copy', '--remove');
});

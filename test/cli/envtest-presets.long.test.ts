/** @needs kubectl */
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';
import { EnvtestControlPlane } from './envtest-control-plane.ts';

const database = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: database }
spec:
  selector: { matchLabels: { app: database } }
  template:
    metadata: { labels: { app: database } }
    spec:
      containers: [{ name: main, image: database }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
`;

describe('orrery envtest --preset bare', () => {
  let user: User;
  let plane: EnvtestControlPlane;
  const kubectl = (line: string) => plane.kubectl(line);

  beforeEach(async () => {
    user = new User();
    plane = new EnvtestControlPlane(user, 'assets');
    plane.write('database.yaml', database);
    await user.orrery('envtest', 'assets', '--preset', 'bare');
  });
  afterEach(() => user.leave());

  it('starts its clock at --orrery-start-time [long]', async () => {
    await plane.start('--orrery-start-time=2033-01-01T00:00:00Z');
    expect(await kubectl('create configmap a --output=jsonpath={.metadata.creationTimestamp}')).toMatch(/^2033-01-01/);
  });

  it('runs only the API server, with the admission plugins and authorizers of its flags', async () => {
    await plane.start();
    const [{ data }] = JSON.parse(await user.orrery('list', '--json'));
    const status = await user.orrery('status', '--data', data);
    expect(status).toContain('apiserver');
    expect(status).not.toMatch(/controller-manager|scheduler|kubelet/);

    await kubectl('create --filename=database.yaml');
    await kubectl('run lonely --image=web');
    expect(await kubectl('get pod lonely --output=jsonpath={.spec.serviceAccountName}{.spec.volumes}')).toBe('');
    const kinds = 'nodes,storageclasses,serviceaccounts,replicasets,pods';
    expect(await kubectl(`get ${kinds} --all-namespaces --output=name`)).toBe('pod/lonely\n');
    const asNode = 'get services --as=system:node:one --as-group=system:nodes';
    await expect(kubectl(asNode)).rejects.toThrow('Forbidden');
  });

  it('becomes cleanup by an environment variable: garbage is collected, namespaces with PVCs are deleted [long]', async () => {
    await plane.start('', 'ORRERY_ENVTEST_PRESET=cleanup');
    await kubectl('create namespace shop');
    await kubectl('create --namespace=shop --filename=database.yaml');
    await kubectl('wait --namespace=shop --for=create serviceaccount/default');

    const uid = await kubectl('get --namespace=shop deployment database --output=jsonpath={.metadata.uid}');
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', name: 'database', uid }];
    const owned = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'owned', ownerReferences } };
    plane.write('owned.json', JSON.stringify(owned));
    await kubectl('create --namespace=shop --filename=owned.json');
    expect(await kubectl('get --namespace=shop nodes,replicasets,configmaps --output=name')).toBe('configmap/owned\n');
    await kubectl('delete --namespace=shop deployment database');
    await kubectl('wait --namespace=shop --for=delete configmap/owned');

    await kubectl('delete namespace shop');
    expect(await kubectl('get persistentvolumeclaims --all-namespaces --output=name')).toBe('');
  });

  it('becomes full by a flag of the API server, which wins over the environment: a pod gets its volume [long]', async () => {
    await plane.start('--orrery-preset=full', 'ORRERY_ENVTEST_PRESET=cleanup');
    await kubectl('create --filename=database.yaml');
    expect(await kubectl('rollout status deployment/database')).toContain('successfully rolled out');
    expect(await kubectl('get persistentvolumeclaim data --output=jsonpath={.status.phase}')).toBe('Bound');
  });

  it('reports an invalid environment variable before envtest can hide the error', async () => {
    const command = user.run('env', 'ORRERY_ENVTEST_PRESET=all', orreryScript, 'envtest', '--preset', 'bare');
    await expect(command).rejects.toThrow('must be bare or cleanup or full, not "all"');
  });
});

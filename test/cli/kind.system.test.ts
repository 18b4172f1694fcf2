/** @ordered */
import { existsSync, globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { EndpointSlice, Node, PersistentVolumeClaim, Pod } from '@orrery/api/objects';
import { HttpApiClient, readKubeconfigFile } from '@orrery/client';
import { ProcessRecords } from '@orrery/cluster/basics';
import { buildImage } from '@orrery/container-runtime';
import { SystemTimers } from '@orrery/runtime';
import { parse } from 'yaml';
import { User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';
import { type Outcome, succeeded } from '../support/orrery-command.ts';

const config = `kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
name: e2e
nodes:
- role: control-plane
  extraPortMappings: [{ containerPort: 80 }]
- role: worker
  labels: { tier: 1 }
`;

const manager = `#!${process.execPath}
const { writeFileSync } = require('node:fs');
process.on('SIGTERM', () => process.exit(writeFileSync(process.env.OUT + '/terminated', '')));
console.log('manager runs');
writeFileSync(process.env.OUT + '/started', '');
setInterval(() => {}, 1000);
`;

describe('the executable of orrery kind', () => {
  const user = new User();
  const at = (path: string) => join(user.home, path);
  const read = (path: string) => readFileSync(at(path), 'utf8');
  const kind = (...args: string[]) => user.start(at("it's bin/kind"), ...args).ended;
  const write = (...flags: string[]) => user.orrery('kind', "it's bin", '--bus=memory', ...flags);
  const other = 'v1.35-with-a-name-too-long-for-orrery';
  const inOther = (command: string) =>
    user.start('sh', '-c', `KIND_CLUSTER_NAME=${other} KUBECONFIG=absent:mine:last "it's bin/kind" ${command}`).ended;
  let created: Outcome;
  let api: HttpApiClient;

  beforeAll(async () => {
    await write('--run=controller=./manager', `--run-env=OUT=${user.home}`);
    const creating = user.start(at("it's bin/kind"), 'create', 'cluster', '--config=-', '--image=kindest/node:v1.35.0');
    creating.child.stdin?.end(config);
    created = await creating.ended;
    succeeded(created);
    api = new HttpApiClient(readKubeconfigFile(at('.kube/config')), new SystemTimers());
  });

  afterAll(async () => {
    await user.leave();
    api.close();
  });

  it('does not replace the real kind', async () => {
    writeFileSync(at('kind'), 'real');
    await expect(user.orrery('kind', '.')).rejects.toThrow('is another binary');
  });

  it("has kind's version format", async () => {
    expect(succeeded(await kind('version'))).toMatch(/^kind v0\.\d+\.0 orrery\S+ \w+\/\w+\n$/);
  });

  it('reports on standard error, and names what it ignores', () => {
    expect(created.stdout).toBe('');
    expect(created.stderr).toMatch(/^Creating cluster "e2e" \.\.\.\nWARNING: nodes\[0\]\.extraPortMappings is ignored/);
    expect(created.stderr).toContain('Set kubectl context to "kind-e2e"\n');
  });

  it("names port 6443 as the API server's endpoint", async () => {
    expect((await api.get(EndpointSlice, { namespace: 'default', name: 'kubernetes' }))?.ports).toMatchObject([
      { port: 6443 },
    ]);
  });

  it('names, labels and taints nodes as kind does, with the version of the image', async () => {
    const role = 'node-role.kubernetes.io/control-plane';
    const [controlPlane, worker] = (await api.list(Node)).items;
    expect(controlPlane?.metadata).toMatchObject({ name: 'e2e-control-plane', labels: { [role]: '' } });
    expect(controlPlane?.spec?.taints).toContainEqual({ key: role, effect: 'NoSchedule' });
    expect(worker?.metadata.labels).toMatchObject({ tier: '1', 'kubernetes.io/hostname': 'e2e-worker' });
    expect(worker?.status?.nodeInfo?.kubeletVersion).toMatch(/^v1\.35\./);
    expect(succeeded(await kind('get', 'nodes', '-n', 'e2e'))).toBe('e2e-control-plane\ne2e-worker\n');
  });

  it.each([
    ['component in (etcd,kube-apiserver,kube-controller-manager,kube-scheduler)', 4],
    ['k8s-app in (kindnet,kube-dns,kube-proxy)', 3],
  ])('has the pods that e2e-framework waits for: %s', (labelSelector, count) =>
    eventually(labelSelector, async () => (await api.list(Pod, { labelSelector })).items.length === count),
  );

  it('prints and exports the kubeconfig', async () => {
    const merged = parse(read('.kube/config'));
    expect(merged.contexts).toEqual([{ name: 'kind-e2e', context: { cluster: 'kind-e2e', user: 'kind-e2e' } }]);
    expect(parse(succeeded(await kind('get', 'kubeconfig', '--name=e2e')))).toEqual(merged);
    expect((await kind('export', 'kubeconfig', '-qn', 'e2e', '--kubeconfig=new/file')).stderr).toBe('');
    expect(parse(read('new/file'))).toEqual(merged);
  });

  it.each([
    ['create cluster -n e2e', 'failed to create cluster: node(s) already exist for a cluster with the name "e2e"'],
    ['load docker-image controller', 'no nodes found for cluster "kind"'],
    ['load docker-image controller -n e2e --nodes x', 'unknown node: "x"'],
    ['export logs', 'unknown cluster "kind"'],
  ])('fails %s', async (line, message) => {
    expect(await kind(...line.split(' '))).toEqual({ exitCode: 1, stdout: '', stderr: `ERROR: ${message}\n` });
  });

  it("does not change the kubeconfig in a cluster's data directory", async () => {
    const { stderr } = await kind('create', 'cluster', '--kubeconfig=.local/state/orrery/kind-e2e/kubeconfig');
    expect(stderr).toContain('belongs to the cluster in');
  });

  it('loads a mapped image only once its binary is built', async () => {
    const load = () => kind('load', 'docker-image', 'controller:v1', '--name', 'e2e');
    expect(await load()).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('manager does not exist') });
    writeFileSync(at('manager'), manager, { mode: 0o755 });
    expect(await load()).toMatchObject({ exitCode: 0, stderr: expect.stringMatching(/runs .*manager/) });
  });

  it('warns that another image will be simulated, until a new --run maps it', async () => {
    writeFileSync(at('web.tar'), buildImage({ reference: 'web:1', files: {} }));
    const load = () => kind('load', 'image-archive', 'web.tar', '-qn', 'e2e');
    expect(await load()).toMatchObject({ exitCode: 0, stderr: expect.stringMatching(/web:1.*simulated.*--run/) });
    const metadata = { namespace: 'default', name: 'web' };
    await api.create(Pod, {
      metadata,
      spec: { containers: [{ name: 'main', image: 'web:1', imagePullPolicy: 'Never' }] },
    });
    await eventually('the pod runs', async () => (await api.get(Pod, metadata))?.status?.phase === 'Running');
    await api.delete(Pod, metadata);
    await eventually('the pod is gone', async () => (await api.get(Pod, metadata)) === undefined);
    await write('--run=web:1=./manager');
    expect(await load()).toMatchObject({ exitCode: 0, stderr: '' });
    expect(await user.orrery('image', 'mappings', '--name=kind-e2e')).toContain('web:1');
  });

  it('runs the binary with a volume of the class standard, and exports its log', async () => {
    const metadata = { namespace: 'default', name: 'manager' };
    const claim = await api.create(PersistentVolumeClaim, {
      metadata,
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
    });
    expect(claim.spec?.storageClassName).toBe('standard');
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'manager' } }];
    await api.create(Pod, {
      metadata,
      spec: { volumes, containers: [{ name: 'main', image: 'controller:v1', imagePullPolicy: 'Never' }] },
    });
    await eventually(
      'the pod runs',
      async () => existsSync(at('started')) && (await api.get(Pod, metadata))?.status?.phase === 'Running',
    );
    const stderr = 'Exporting logs for cluster "e2e" to:\n';
    expect(await kind('export', 'logs', 'logs', '-n', 'e2e')).toEqual({ exitCode: 0, stdout: 'logs\n', stderr });
    const [log = ''] = globSync('logs/e2e-worker/pods/default_manager_*/main/0.log', { cwd: user.home });
    expect(read(log)).toContain('manager runs');
    expect(read('logs/orrery/orrery.log')).toContain('apiserver');
  });

  it('creates a second cluster from KIND_CLUSTER_NAME and KUBECONFIG [long]', async () => {
    await write();
    writeFileSync(at('mine'), 'contexts: [{ name: work }]\ncurrent-context: work\n');
    succeeded(await inOther('create cluster'));
    expect(parse(read('mine'))['current-context']).toBe(`kind-${other}`);
  });

  it('keeps the names of the nodes in a fork, which is no kind cluster [long]', async () => {
    await user.orrery('fork', 'kind-copy', '--data', otherData());
    expect(await user.orrery('status', '--name=kind-copy')).toContain(`kubelet-${other}-control-plane`);
    expect(succeeded(await kind('get', 'clusters'))).toBe(`e2e\n${other}\n`);
    expect((await kind('create', 'cluster', '--name=copy')).stderr).toContain('that kind did not create');
    await user.orrery('down', 'kind-copy', '--remove');
  });

  it('says that a killed cluster is not running, and deletes it [long]', async () => {
    const records = ProcessRecords.of(otherData());
    await records.earlierUnits();
    await records.end('launcher', 'SIGKILL');
    const stderr = expect.stringContaining(`cluster "${other}" is not running`);
    expect(await kind('get', 'clusters')).toEqual({ exitCode: 0, stdout: `e2e\n${other}\n`, stderr });
    expect(await inOther('get kubeconfig')).toEqual({ exitCode: 1, stdout: '', stderr });
    await expect(user.orrery('up', '--data', otherData(), '--node-names=a')).rejects.toThrow('cannot be renamed');
    succeeded(await inOther('delete cluster'));
    expect(parse(read('mine'))).toMatchObject({ 'current-context': '', contexts: [{ name: 'work' }], users: [] });
  });

  it('removes a cluster that fails to start, unless it is to be retained', async () => {
    await write('--without=nothing');
    expect((await kind('create', 'cluster', '-n', 'gone')).stderr).toContain('failed to create cluster: --without');
    expect((await kind('create', 'cluster', '-n', 'kept', '--retain')).exitCode).toBe(1);
    const stderr = expect.stringContaining('has not finished');
    expect(await kind('get', 'clusters')).toMatchObject({ stdout: 'e2e\nkept\n', stderr });
  });

  it('terminates local binaries gracefully on deletion, and leaves nothing', async () => {
    expect(existsSync(at('terminated'))).toBe(false);
    expect((await kind('delete', 'cluster', '--name', 'e2e')).stderr).toBe(
      'Deleting cluster "e2e" ...\nDeleted nodes: ["e2e-control-plane" "e2e-worker"]\n',
    );
    expect(existsSync(at('terminated'))).toBe(true);
    expect((await kind('delete', 'clusters', '--all')).stderr).toContain('Deleted clusters: ["kept"]');
    expect(readdirSync(at('.local/state/orrery'))).toEqual([]);
    expect(read('.kube/config')).not.toContain('e2e');
    expect(await kind('get', 'clusters')).toEqual({ exitCode: 0, stdout: '', stderr: 'No kind clusters found.\n' });
    succeeded(await kind('delete', 'cluster', '--name', 'e2e'));
  });

  function otherData(): string {
    return at(globSync('.local/state/orrery/kind-v1-35-*', { cwd: user.home }).join());
  }
});

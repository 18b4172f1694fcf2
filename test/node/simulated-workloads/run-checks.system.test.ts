import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  ClusterRole,
  type Container,
  CustomResourceDefinition,
  Event,
  Job,
  Pod,
  type Role,
  RoleBinding,
} from '@orrery/api';
import { simulatedPodRuleDefinition } from '@orrery/api/simulation';
import type { TestCluster } from '@orrery/testing';
import { closingAfterEach } from '../../support/closing-after-each.ts';
import { execInPod } from '../../support/exec-in-pod.ts';
import { secretCreator } from '../../support/secrets.fixture.ts';
import { NodePods, script, startNode } from '../node-pods.fixture.ts';

type Rules = NonNullable<Role['rules']>;

const keyFor = (name: string) => ({ namespace: 'default', name });
const sh = (text: string) => ({ command: ['sh', '-c', text] });
const may = (verbs: string, group: string, resource: string) => ({
  verbs: verbs.split(' '),
  apiGroups: [group],
  resources: [resource],
});
const reconciling = [may('watch', 'example.com', 'shops'), may('patch', 'example.com', 'shops/status')];
const helmTest = { 'helm.sh/hook': 'test' };
const once = { restartPolicy: 'Never' };
const electing = { args: ['--leader-elect'] };
let cluster: TestCluster;
let pods: NodePods;

async function outcomeOf(name: string) {
  const { phase, containerStatuses: [status] = [] } = await pods.statusAfter('3s', name);
  const warnings = (await pods.events(name)).filter((event) => event.startsWith('Warning NotRun'));
  return { phase, isReady: status?.ready, exit: status?.state?.terminated ?? status?.lastState?.terminated, warnings };
}

async function createWithRules(name: string, container: Partial<Container>, rules: Rules): Promise<void> {
  await cluster.settle(
    cluster.api.create(Pod, await cluster.settle(secretCreator(cluster.api, name, container, rules))),
  );
}

describe.each([
  ['with add-ons and runStrict: false, warns', false],
  ['without options, fails', true],
])('a cluster %s', (_, runStrict) => {
  beforeAll(async () => {
    cluster = await startNode(runStrict ? {} : { addOns: true, runStrict });
    pods = new NodePods(cluster);
  });
  afterAll(() => cluster.close());

  it.each([
    ['entrypoint', {}, "the image's entrypoint was not run"],
    ['subcommand', { args: ['test', 'all'] }, "the image's entrypoint was not run"],
    ['binary', { command: ['kubectl', 'get', 'shops'] }, '"kubectl" was not run'],
    ['utility', sh('echo no | grep yes'), '"grep" was not run'],
    ['syntax', sh('read line; exit 1'), 'not simulated (read)'],
    ['forgiven', sh('false || exit 3; migrate'), 'exit code 3 was not trusted'],
  ])('for a Helm test that did not run: %s', async (name, container, gap) => {
    await pods.create(name, container, once, helmTest);
    const { phase, exit, warnings } = await outcomeOf(name);
    expect(warnings).toEqual([expect.stringContaining(`${gap}. Run it with --run hello:1=COMMAND`)]);
    const message = warnings[0]?.replace('Warning NotRun ', '');
    expect(await cluster.logs(keyFor(name))).toContain(`orrery: ${message}\n`);
    expect([phase, exit?.reason, exit?.message]).toEqual(
      runStrict ? ['Failed', 'NotRun', message] : ['Succeeded', 'Completed', undefined],
    );
  });

  it('but only warns of a test whose peer is simulated', async () => {
    await pods.create('peer');
    const { podIP = '' } = await pods.statusAfter('1s', 'peer');
    await pods.create('caller', { command: ['wget', podIP] }, once, helmTest);
    expect(await outcomeOf('caller')).toMatchObject({
      phase: 'Succeeded',
      exit: { reason: 'Completed' },
      warnings: [],
    });
    expect(await pods.events('caller')).toContainEqual(
      expect.stringMatching(/^Warning NotVerified .*port 80 of the simulated pod peer/),
    );
    expect(await pods.events('peer')).toContainEqual(expect.stringMatching(/^Normal Simulated .*--containers runc/));
  });

  it.each([
    ['interpreted', sh('test 1 = 1 && echo ok'), {}, 'Succeeded'],
    ['unreached', sh('true || repair'), {}, 'Succeeded'],
    ['failing', sh('backup; exit 2'), {}, 'Failed'],
    ['prescribed', {}, script({ 'web.exit-code': 0 }), 'Succeeded'],
    ['responded', sh('check db'), script({ 'web.exec': '[{"command":"check"}]' }), 'Succeeded'],
    ['cert-manager', { image: 'example.com/cert-manager-startupapicheck:1' }, {}, 'Succeeded'],
  ])('but not for one that is %s', async (name, container, annotations, phase) => {
    await pods.create(name, container, once, { ...helmTest, ...annotations });
    expect(await outcomeOf(name)).toMatchObject({ phase, warnings: [] });
  });

  it('for a Job whose work is in an init container', async () => {
    const spec = {
      ...once,
      initContainers: [{ name: 'work', image: 'migrate' }],
      containers: [{ name: 'done', image: 'busybox', ...sh('true') }],
    };
    await cluster.settle(
      cluster.api.create(Job, { metadata: keyFor('job'), spec: { backoffLimit: 0, template: { spec } } }),
    );
    await cluster.waitFor(
      Job,
      keyFor('job'),
      (job) => job?.status.conditions?.at(-1)?.type === (runStrict ? 'Failed' : 'Complete'),
    );
    const { items } = await cluster.settle(cluster.api.list(Pod, { labelSelector: 'job-name=job' }));
    expect((await outcomeOf(items[0]?.metadata.name ?? '')).warnings).toEqual([
      expect.stringContaining('--run migrate='),
    ]);
  });

  it.each<[string, Partial<Container>, Rules, string]>([
    ['elected', electing, [], 'the flag --leader-elect'],
    ['custom', {}, reconciling, 'watch and update shops.example.com'],
    ['status', {}, [may('watch', '', 'services'), may('update', '', 'services/status')], 'watch and update services'],
  ])('for an operator: %s', async (name, container, rules, evidence) => {
    await createWithRules(name, container, rules);
    const first = await cluster.waitFor(Pod, keyFor(name), (pod) => pod?.status.phase === 'Running');
    expect(first?.status.containerStatuses?.[0]?.ready).toBe(!runStrict);
    expect(await outcomeOf(name)).toMatchObject({ isReady: !runStrict, warnings: [expect.stringContaining(evidence)] });
    expect(await cluster.logs(keyFor(name))).toContain(evidence);
  });

  it.each<[string, Partial<Container>, Rules]>([
    ['unelected', { args: ['--leader-elect=false'] }, []],
    ['reader', {}, [may('list watch', 'example.com', '*')]],
    ['client', {}, [may('create patch', 'example.com', 'shops')]],
    [
      'database',
      {},
      [may('*', '', 'endpoints'), may('*', 'coordination.k8s.io', 'leases'), may('*', 'extensions', '*')],
    ],
    ['administrator', {}, [may('*', '*', '*')]],
    ['toolbox', sh('sleep infinity'), reconciling],
    ['issuer', { image: 'example.com/cert-manager-controller:1' }, reconciling],
  ])('but not for another pod: %s', async (name, container, rules) => {
    await createWithRules(name, container, rules);
    expect(await outcomeOf(name)).toMatchObject({ isReady: true, warnings: [] });
  });

  it('but not for the role edit, nor for the init container of a server', async () => {
    const labels = { 'rbac.authorization.k8s.io/aggregate-to-edit': 'true' };
    await cluster.settle(cluster.api.create(ClusterRole, { metadata: { name: 'shops', labels }, rules: reconciling }));
    const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'edit' };
    await cluster.settle(
      cluster.api.create(RoleBinding, {
        metadata: keyFor('edit'),
        roleRef,
        subjects: [{ kind: 'ServiceAccount', name: 'default' }],
      }),
    );
    await cluster.time.advance('1s');
    await pods.create('server', {}, { initContainers: [{ name: 'init', image: 'init' }] });
    expect(await outcomeOf('server')).toMatchObject({ isReady: true, warnings: [] });
  });

  it('but not where a rule exempts the pod', async () => {
    const spec = { match: { name: 'exempt-*' }, allowSimulated: true };
    await cluster.apply({
      apiVersion: 'simulation.orrery.dev/v1',
      kind: 'SimulatedPodRule',
      metadata: { name: 'exempt' },
      spec,
    });
    await pods.create('exempt-test', {}, { ...once, initContainers: [{ name: 'init', image: 'init' }] }, helmTest);
    await pods.create('exempt-operator', electing);
    expect(await outcomeOf('exempt-test')).toMatchObject({ phase: 'Succeeded', warnings: [] });
    expect(await outcomeOf('exempt-operator')).toMatchObject({ isReady: true, warnings: [] });
  });
});

const closing = closingAfterEach();

describe('a cluster', () => {
  it('with runStrict: false and without add-ons simulates silently', async () => {
    const started = await closing(startNode({ runStrict: false }));
    [cluster, pods] = [started, new NodePods(started)];
    await pods.create('test', {}, once, helmTest);
    expect((await pods.create('operator', electing)).metadata.annotations).toBeUndefined();
    expect(await outcomeOf('test')).toMatchObject({ phase: 'Succeeded', warnings: [] });
    expect(await cluster.logs(keyFor('test'))).toBe('simulated container web started\n');
  });

  it('starts a failed operator, and passes a test, once their image is mapped', async () => {
    const strict = await closing(startNode({ time: 'real', run: {}, runMode: 'plain' }));
    pods = new NodePods(strict);
    const until = (holds: (status: { ready: boolean; restartCount: number }) => boolean) =>
      strict.waitFor(Pod, keyFor('operator'), (pod) => pod?.status.containerStatuses?.some(holds) === true);
    await pods.create('operator', { args: ['-e', 'setInterval(() => {}, 1000)', '--', '--leader-elect'] });
    await until(({ restartCount }) => restartCount > 0);
    await strict.mapImage('hello', [process.execPath]);
    await until(({ ready }) => ready);
    await pods.create('test', { args: ['-p', '6 * 7'] }, once, helmTest);
    await strict.waitFor(Pod, keyFor('test'), (pod) => pod?.status.phase === 'Succeeded');
    expect(await strict.logs(keyFor('test'))).toBe('42\n');
  });

  it('fails an exec, a probe and a test whose program did not run', async () => {
    const run = { tool: [process.execPath] };
    const strict = await closing(startNode({ time: 'real', https: true, run, runMode: 'plain' }));
    pods = new NodePods(strict);
    const until = (name: string, phase: string) =>
      strict.waitFor(Pod, keyFor(name), (pod) => pod?.status.phase === phase);
    const readinessProbe = { exec: { command: ['pg_isready'] } };
    await pods.create('db');
    await pods.create('allowed', {}, {}, script({ 'web.allow-simulated': 'true' }));
    await pods.create('other', { command: ['/no/such/program'] }, once, helmTest);
    await pods.create('renamed', { image: 'tool', command: ['/app', '-v'] }, once, helmTest);
    await strict.simulate({ match: { name: 'exact-*' }, requireProgram: true });
    await pods.create('exact-other', { image: 'tool', command: ['/app', '-v'] }, once);
    await pods.create('exact-same', { image: 'tool', command: ['/bin/node', '-v'] }, once);
    await pods.create('probed', { image: 'tool', args: ['-e', 'setInterval(() => {}, 1000)'], readinessProbe });
    for (const name of ['db', 'allowed']) await until(name, 'Running');
    expect(await execInPod(strict, 'db', 'web', ['psql'])).toEqual({
      exitCode: 127,
      output: expect.stringContaining('"psql" was not run'),
    });
    expect(await execInPod(strict, 'db', 'web', ['hostname'])).toEqual({ exitCode: 0, output: 'db\n' });
    expect(await execInPod(strict, 'allowed', 'web', ['psql'])).toEqual({ exitCode: 0, output: '' });
    const failed = await until('other', 'Failed');
    const { reason, message = '' } = failed?.status.containerStatuses?.[0]?.state?.terminated ?? {};
    expect([reason, message]).toEqual(['NotRun', expect.stringContaining('"/no/such/program" was not run')]);
    const { problems } = await strict.problems();
    expect(problems.map(({ diagnosis }) => diagnosis.sentence)).toContain(
      `Pod other has failed: container web did not run: ${message}`,
    );
    for (const name of ['renamed', 'exact-same']) await until(name, 'Succeeded');
    expect((await until('exact-other', 'Failed'))?.status.containerStatuses?.[0]?.state?.terminated).toMatchObject({
      exitCode: 127,
      message: expect.stringContaining('"/app" was not found'),
    });
    await strict.waitForAll(Event, (all) => all.some(({ reason }) => reason === 'NotVerified'));
    const events = await strict.informer(Event);
    const isFailure = (event: Event | undefined) =>
      /Readiness probe failed.*pg_isready did not run/.test(event?.message ?? '');
    await new Promise<void>((resolve) => events.onChange(({ current }) => void (isFailure(current) && resolve())));
  });

  it('of an earlier release learns probeFailures', async () => {
    const old = await closing(startNode({ addOns: true }));
    const key = { namespace: '', name: simulatedPodRuleDefinition.metadata.name };
    const path = '/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/probeFailures';
    await old.settle(
      old.api.patch(CustomResourceDefinition, key, { type: 'json', operations: [{ op: 'remove', path }] }),
    );
    await old.crash('apiserver-1');
    await old.start('apiserver-1');
    await old.waitFor(CustomResourceDefinition, key, (crd) => JSON.stringify(crd?.spec).includes('probeFailures'));
  });
});

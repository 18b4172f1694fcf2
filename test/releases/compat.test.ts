import { afterAll, expect, it } from '@jest/globals';
import { User } from '../support/command-user.ts';
import { run, succeeded } from '../support/orrery-command.ts';

const user = new User();
afterAll(() => user.leave());

it('ORRERY_COMPAT restores the commands of fef783f5 [needs linux]', async () => {
  const script = `export ORRERY_COMPAT=fef783f5
    "$ORRERY" version
    "$ORRERY" envtest -- assets
    "$ORRERY" up side --bus memory --without scheduler,dashboard,recorder >/dev/null
    trap '"$ORRERY" down side' EXIT
    KUBECONFIG=~/.local/state/orrery/side/kubeconfig "$ORRERY" down
    "$ORRERY" down side
    "$ORRERY" up side --bus memory >/dev/null
    "$ORRERY" status side`;
  expect(succeeded(await user.start('sh', '-ec', script).ended)).toMatch(
    /^orrery [\d.]+\n.*\/assets\nnothing runs.*\nstopped[\s\S]*scheduler-1/,
  );
});

it('ORRERY_COMPAT restores the test clusters of fef783f5', async () => {
  const program = `const { startCluster } = await import('@orrery/testing');
    const cluster = await startCluster({ addOns: true });
    await cluster.crash('no-such-unit');
    const spec = { restartPolicy: 'Never', containers: [{ name: 'a', image: 'a', command: ['sh', '-c', 'seed; echo ok'] }] };
    await cluster.apply({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'a' }, spec: { template: { spec } } });
    await cluster.time.advance('20s');
    const first = async (path) => (await cluster.raw.get(path)).body.items[0].metadata;
    const log = await cluster.logs(await first('/api/v1/namespaces/default/pods'));
    const { annotations } = await first('/apis/storage.k8s.io/v1/storageclasses');
    const { status } = await cluster.raw.get('/apis/metrics.k8s.io/v1beta1/pods');
    console.log(JSON.stringify([log, Object.keys(annotations), status]));
    await cluster.close();`;
  const env = { ...process.env, ORRERY_COMPAT: 'fef783f5' };
  const output = succeeded(await run(process.execPath, ['--input-type=module', '-e', program], { env }));
  expect(JSON.parse(output)).toEqual(['ok\n', ['storageclass.kubernetes.io/is-default-class'], 404]);
});

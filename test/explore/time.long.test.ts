/** @needs linux, go */
import { afterAll, beforeAll, it, jest } from '@jest/globals';
import { create, Explorer, note, operatorsDirectory } from './explorer.ts';

jest.setTimeout(1_200_000);

const user = new Explorer();
beforeAll(() => user.build(operatorsDirectory, 'notes'));
afterAll(() => user.leave());

const created = { ...create, check: '"ConfigMap default/hello" in objects' };
const remove = { name: 'delete', delete: note };

it('passes an operator that polls, and acts one second after a creation and a deletion', async () => {
  await user.expectPass(
    { steps: [created, remove] },
    '--only',
    'restart',
    '--requeue-wait',
    '2s',
    '--',
    './notes',
    'delayed',
  );
});

it('waits for a reconcile that sleeps and for minReadySeconds, and skips a probe delay', async () => {
  const labels = { app: 'web' };
  const readinessProbe = { tcpSocket: { port: 80 }, initialDelaySeconds: 100 };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web:1', readinessProbe }] } };
  const spec = { minReadySeconds: 3, selector: { matchLabels: labels }, template };
  const deploy = {
    apply: { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec },
    check: 'objects["Deployment default/web"].status.availableReplicas == 1',
  };
  const flags = ['-delay=2s', '-metrics-bind-address=127.0.0.1:{port}'];
  await user.expectPass(
    { nodes: 1, steps: [created, deploy, remove] },
    '--only',
    'lost-node',
    '--',
    './notes',
    ...flags,
    'sleeping',
  );
});

import { PassThrough } from 'node:stream';
import { expect } from '@jest/globals';
import { KubeConfig, PortForward } from '@kubernetes/client-node';
import { Pod } from '@orrery/api/objects';
import { eventually } from '../../support/eventually.ts';
import { execInPod } from '../../support/exec-in-pod.ts';
import { type Cases, isReady } from '../case-cluster.ts';
import { onSecondNode, pod, shell } from './manifests.ts';

const everySecond = { periodSeconds: 1, failureThreshold: 1 };

export const containers: Cases = {
  async 'an HTTP probe decides readiness by the response'(namespace) {
    const probed = (path: string) => ({ readinessProbe: { httpGet: { port: 8080, path }, ...everySecond } });
    const script = { http: '[{"path":"/broken","status":503}]' };
    await namespace.create(pod('good', probed('/'), {}, script), pod('bad', probed('/broken'), {}, script));
    await namespace.ready('good');
    expect((await namespace.event('bad', 'Unhealthy')).message).toBe(
      'Readiness probe failed: HTTP probe failed with statuscode: 503',
    );
    expect(isReady(await namespace.until(Pod, 'bad'))).toBe(false);
  },

  async 'a TCP probe passes only once the port is open'(namespace) {
    const readinessProbe = { tcpSocket: { port: 8080 }, ...everySecond };
    await namespace.create(pod('late', { readinessProbe }, {}, { ready: 'false' }));
    expect((await namespace.event('late', 'Unhealthy')).message).toMatch(/^Readiness probe failed: .*refused/);
    const body = { metadata: { annotations: { 'simulation.orrery.dev/main.ready': null } } };
    await namespace.cluster.api.patch(Pod, namespace.key('late'), { type: 'merge', body });
    await namespace.ready('late');
  },

  async 'a failed exec probe restarts the container'(namespace) {
    const livenessProbe = { exec: { command: ['cat', '/etc/hostname', '/missing'] }, ...everySecond };
    await namespace.create(pod('sick', { livenessProbe }));
    await namespace.until(Pod, 'sick', ({ status }) => status.containerStatuses?.[0]?.restartCount);
    expect((await namespace.event('sick', 'Killing')).message).toContain('failed liveness probe');
  },

  async "a crashed container's log and termination message are kept"(namespace) {
    const container = shell('echo one; echo two; echo why > /dev/termination-log; exit 7');
    await namespace.create(pod('crash', container, { restartPolicy: 'Never' }));
    const { status } = await namespace.until(Pod, 'crash', ({ status }) => status.phase === 'Failed');
    expect(status.containerStatuses?.[0]?.state?.terminated).toMatchObject({ exitCode: 7, message: 'why\n' });
    expect([await namespace.log('crash'), await namespace.log('crash', 'tailLines=1')]).toEqual([
      'one\ntwo\n',
      'two\n',
    ]);
  },

  async 'a long termination message keeps its end'(namespace) {
    const container = shell(`echo ${'x'.repeat(9_000)} the cause > /dev/termination-log; exit 1`);
    await namespace.create(pod('wordy', container, { restartPolicy: 'Never' }));
    const { status } = await namespace.until(Pod, 'wordy', ({ status }) => status.phase === 'Failed');
    expect(status.containerStatuses?.[0]?.state?.terminated?.message).toBe(' the cause\n'.padStart(4096, 'x'));
  },

  async 'a followed log ends with its container'(namespace) {
    await namespace.create(pod('slow', shell('echo start; sleep 2; echo end'), { restartPolicy: 'Never' }));
    await namespace.until(Pod, 'slow', ({ status }) => status.phase !== 'Pending');
    expect(await namespace.log('slow', 'follow=true')).toBe('start\nend\n');
  },

  async 'exec returns the output and the exit code'(namespace) {
    await namespace.create(pod('shell', { env: [{ name: 'WORD', value: 'plum' }] }, onSecondNode));
    await namespace.ready('shell');
    const command = ['sh', '-c', 'echo $WORD $(hostname); exit 3'];
    expect(await execInPod(namespace.cluster, 'shell', 'main', command, namespace.name)).toEqual({
      output: 'plum shell\n',
      exitCode: 3,
    });
  },

  async 'port-forward reaches a pod'(namespace) {
    await namespace.create(pod('web', {}, onSecondNode, { http: '[{"path":"/tea","status":418}]' }));
    await namespace.ready('web');
    const config = new KubeConfig();
    config.loadFromString(namespace.cluster.kubeconfig);
    const [input, output] = [new PassThrough(), new PassThrough()];
    await new PortForward(config).portForward(namespace.name, 'web', [8080], output, null, input);
    input.write('GET /tea HTTP/1.1\r\nHost: web\r\nConnection: close\r\n\r\n');
    expect(String(await output.find((chunk: Buffer) => chunk.length > 0))).toMatch(/^HTTP\/1\.1 418 /);
    input.end();
  },

  async 'an image that does not exist is not pulled'(namespace) {
    await namespace.create(pod('lost', { image: 'does-not-exist:1' }));
    const { status } = await namespace.until(Pod, 'lost', ({ status }) =>
      /ErrImagePull|ImagePullBackOff/.test(status.containerStatuses?.[0]?.state?.waiting?.reason ?? ''),
    );
    expect(status.phase).toBe('Pending');
  },

  async "the metrics API reports a pod's usage"(namespace) {
    await namespace.create(pod('busy', {}, {}, { cpu: '250m', 'memory-bytes': String(64 * 2 ** 20) }));
    await namespace.ready('busy');
    const path = `/apis/metrics.k8s.io/v1beta1/namespaces/${namespace.name}/pods/busy`;
    const metrics = () => namespace.cluster.https.send({ path });
    await eventually('the pod has metrics', async () => (await metrics()).code === 200);
    expect((await metrics()).body).toMatchObject({ containers: [{ usage: { cpu: '250000000n', memory: '65536Ki' } }] });
  },
};

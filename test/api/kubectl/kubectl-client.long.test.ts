/** @needs kubectl */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { HttpsCluster } from '../../support/https-cluster.ts';
import { KubectlSession } from './kubectl-session.ts';
import { clockPod, queueController, queueLabels, queueService, wikiDeployment } from './manifests.ts';
import { runningCluster, untilEndpoints } from './running-cluster.ts';

const oldImage = 'registry.test/wiki:1.0';
const newImage = 'registry.test/wiki:2.0';
const podName = 'wiki';

describe('kubectl', () => {
  let cluster: HttpsCluster;
  beforeAll(async () => {
    cluster = await runningCluster();
  });
  afterAll(() => cluster.stop());

  const withKubectl = (name: string, test: (kubectl: KubectlSession) => Promise<void>) => () =>
    KubectlSession.forEach(cluster, name, test);
  const createQueue = async (kubectl: KubectlSession): Promise<string> => {
    await kubectl.ok(['create', '-f', '-'], queueController);
    const [pod = ''] = await kubectl.readyPods('part', 'broker', 1);
    return pod;
  };
  const runWiki = async (kubectl: KubectlSession, ...options: string[]): Promise<void> => {
    await kubectl.ok(['run', podName, `--image=${oldImage}`, ...options, `--labels=run=${podName}`]);
  };
  const imageOf = async (kubectl: KubectlSession): Promise<string> =>
    (await kubectl.json('pod', podName)).spec.containers[0].image;

  it(
    'api-versions has a line for the core group',
    withKubectl('api-versions', async (kubectl) => {
      expect((await kubectl.ok(['api-versions'])).split('\n')).toContain('v1');
    }),
  );

  it(
    'cluster-info prints where the API server runs',
    withKubectl('cluster-info', async (kubectl) => {
      expect(await kubectl.ok(['cluster-info'])).toMatch(/Kubernetes control plane.*is running at/);
    }),
  );

  it(
    'version reports the server as 1.38',
    withKubectl('version', async (kubectl) => {
      const output = await kubectl.ok(['version']);
      expect(output).toContain('Client Version: ');
      expect(output).toMatch(/Server Version: .*v1\.38/);
    }),
  );

  it(
    'describe shows the live state of a pod, its controller, Service, node and namespace',
    withKubectl('describe', async (kubectl) => {
      await kubectl.ok(['create', '-f', '-'], queueService);
      const pod = await createQueue(kubectl);
      const describes = async (what: readonly string[], expected: readonly string[]) => {
        const output = (await kubectl.ok(['describe', ...what])).replace(/[ \t]+/g, ' ');
        for (const part of expected) expect(output).toContain(part);
      };
      const { namespace } = kubectl;
      await describes(
        ['pod', pod],
        [
          `Name: ${pod}`,
          `Namespace: ${namespace}`,
          'Node: ',
          'Labels: app=queue\n part=broker',
          'Annotations: ',
          'Status: Running',
          'IP: ',
          'Controlled By: ReplicationController/queue-broker',
          'Image: registry.test/queue:3',
          'State: Running',
          'QoS Class: BestEffort',
        ],
      );
      await describes(
        ['rc', 'queue-broker'],
        [
          'Name: queue-broker',
          `Namespace: ${namespace}`,
          'Selector: app=queue,part=broker',
          'Labels: app=queue\n part=broker',
          'Replicas: 1 current / 1 desired',
          'Pods Status: 1 Running / 0 Waiting / 0 Succeeded / 0 Failed',
          'Pod Template:',
          'Image: registry.test/queue:3',
          'Events:',
        ],
      );
      await describes(
        ['service', 'queue-broker'],
        [
          'Name: queue-broker',
          `Namespace: ${namespace}`,
          'Selector: app=queue,part=broker',
          'Type: ClusterIP',
          'IP: ',
          'Port: <unset> 5672/TCP',
          'Endpoints: ',
          'Session Affinity: None',
        ],
      );
      await describes(
        ['node', 'node-1'],
        [
          'Name: node-1',
          'Labels: ',
          'Annotations: ',
          'CreationTimestamp: ',
          'Conditions:',
          'Type Status LastHeartbeatTime LastTransitionTime Reason Message',
          'Addresses:',
          'Capacity:',
          'Kernel Version: ',
          'OS Image: ',
          'Container Runtime Version: ',
          'Kubelet Version: ',
          'Pods:',
        ],
      );
      await describes(['namespace', namespace], [`Name: ${namespace}`, 'Labels: ', 'Annotations: ', 'Status: Active']);
    }),
  );

  it(
    'diff exits with 1 and prints the old and the new image',
    withKubectl('diff', async (kubectl) => {
      await kubectl.ok(['create', '-f', '-'], wikiDeployment(oldImage));
      const { exitCode, stdout } = await kubectl.run(['diff', '-f', '-'], wikiDeployment(newImage));
      expect(exitCode).toBe(1);
      expect(stdout).toMatch(new RegExp(`^-.*image: ${oldImage}$`, 'm'));
      expect(stdout).toMatch(new RegExp(`^\\+.*image: ${newImage}$`, 'm'));
    }),
  );

  it(
    'expose copies the selector of a controller or Service, and the result gets endpoints',
    withKubectl('expose', async (kubectl) => {
      await createQueue(kubectl);
      const { cluster: services } = cluster;
      const isServed = async (name: string, port: number) => {
        const { spec } = await kubectl.json('service', name);
        expect(spec.ports).toMatchObject([{ port, targetPort: 5672 }]);
        expect(spec.selector).toEqual(queueLabels);
        const path = `/api/v1/namespaces/${kubectl.namespace}/endpoints/${name}`;
        await untilEndpoints(services, kubectl.namespace, name);
        expect((await services.raw.get(path)).body.subsets).toMatchObject([{ ports: [{ port: 5672 }] }]);
      };
      await kubectl.ok(['expose', 'rc', 'queue-broker', '--name=orders', '--port=7100', '--target-port=5672']);
      await isServed('orders', 7100);
      await kubectl.ok(['expose', 'service', 'orders', '--name=refunds', '--port=7200', '--target-port=5672']);
      await isServed('refunds', 7200);
    }),
  );

  it(
    'get -L shows a label after it is set, and not after it is removed',
    withKubectl('label', async (kubectl) => {
      await kubectl.ok(['create', '-f', '-'], clockPod);
      await kubectl.readyPods('name', 'clock', 1);
      await kubectl.ok(['label', 'pods', 'clock', 'crew=night-shift']);
      const shown = () => kubectl.ok(['get', 'pod', 'clock', '-L', 'crew']);
      expect(await shown()).toContain('night-shift');
      await kubectl.ok(['label', 'pods', 'clock', 'crew-']);
      expect(await shown()).not.toContain('night-shift');
    }),
  );

  it(
    'patch annotates a running pod',
    withKubectl('patch', async (kubectl) => {
      const pod = await createQueue(kubectl);
      await kubectl.ok(['patch', 'pod', pod, '-p', '{"metadata":{"annotations":{"owner":"ada"}}}']);
      expect((await kubectl.json('pod', pod)).metadata.annotations.owner).toBe('ada');
    }),
  );

  it(
    'replace accepts the edited output of get',
    withKubectl('replace', async (kubectl) => {
      await runWiki(kubectl);
      await kubectl.readyPods('run', podName, 1);
      const pod = await kubectl.ok(['get', 'pod', podName, '-o', 'json']);
      await kubectl.ok(['replace', '-f', '-'], pod.replaceAll(oldImage, newImage));
      expect(await imageOf(kubectl)).toBe(newImage);
    }),
  );

  it(
    'run stores its flags in the spec of the pod',
    withKubectl('run', async (kubectl) => {
      await runWiki(kubectl, '--restart=Never');
      const { spec } = await kubectl.json('pod', podName);
      expect(spec).toMatchObject({ restartPolicy: 'Never', containers: [{ image: oldImage }] });
    }),
  );

  it(
    'patch --dry-run=server stores nothing',
    withKubectl('dry-run', async (kubectl) => {
      await runWiki(kubectl);
      const change = JSON.stringify({ spec: { containers: [{ name: podName, image: newImage }] } });
      await kubectl.ok(['patch', 'pod', podName, '-p', change, '--dry-run=server']);
      expect(await imageOf(kubectl)).toBe(oldImage);
    }),
  );
});

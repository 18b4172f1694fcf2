/** @needs kubectl */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { HttpsCluster } from '../support/https-cluster.ts';
import { OtlpReceiver } from '../support/otlp-receiver.ts';

const manifests = `
apiVersion: v1
kind: ConfigMap
metadata: {name: web}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "web:1"}]}
`;

describe('kubectl in a traced cluster', () => {
  let receiver: OtlpReceiver;
  let server: HttpsCluster;
  beforeAll(async () => {
    receiver = await OtlpReceiver.start();
    server = await HttpsCluster.start({ services: undefined, otlpEndpoint: receiver.endpoints.http });
  });
  afterAll(async () => {
    await server.stop();
    await receiver.stop();
  });

  it('makes one trace of each command that writes, up to the running container', async () => {
    await server.kubectlOk('apply -f -', manifests);
    const started = await receiver.find(({ name }) => name === 'start container');
    await server.kubectlOk('get pods');
    await server.kubectlOk('delete configmap web');
    const deletion = await receiver.find(({ name }) => name.startsWith('DELETE'));
    const roots = receiver.spans.filter(({ parentSpanId }) => parentSpanId === '');
    expect(roots.map(({ name, traceId }) => [name, traceId])).toEqual([
      ['POST /api/v1/namespaces/{namespace}/configmaps', started.traceId],
      ['POST /apis/apps/v1/namespaces/{namespace}/deployments', started.traceId],
      ['DELETE /api/v1/namespaces/{namespace}/configmaps/{name}', deletion.traceId],
    ]);
    expect(deletion.traceId).not.toBe(started.traceId);
    expect(deletion.end).toBeGreaterThan(deletion.start);
  });
});

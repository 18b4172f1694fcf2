import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterAccess } from '@orrery/client';
import { examplePod } from '../cluster/example-objects.ts';
import { JsonSession } from './json-session.ts';

const { spec } = examplePod('');
const subjects = {
  'built-in': {
    path: '/api/v1/namespaces/bench/podtemplates',
    object: { apiVersion: 'v1', kind: 'PodTemplate', template: { spec } },
  },
  custom: {
    path: '/apis/bench.example/v1/namespaces/bench/widgets',
    object: { apiVersion: 'bench.example/v1', kind: 'Widget', spec: { image: 'hello:1', ports: [{ port: 8080 }] } },
  },
};
export type Subject = keyof typeof subjects;

const objectOf = (properties: object) => ({ type: 'object', properties });
const widgetSpec = objectOf({
  image: { type: 'string', minLength: 1 },
  replicas: { type: 'integer', minimum: 0, default: 1 },
  ports: { type: 'array', items: objectOf({ port: { type: 'integer' } }) },
});
export const widgetDefinition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'widgets.bench.example' },
  spec: {
    group: 'bench.example',
    scope: 'Namespaced',
    names: { kind: 'Widget', plural: 'widgets' },
    versions: [
      { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: objectOf({ spec: widgetSpec }) } },
    ],
  },
};
/** For this long after a CRD is established, upstream delays each create. */
const newDefinitionMs = 5_500;

/** One HTTP/2 client that waits for each response, as a test does. */
export class SequentialClient implements Disposable {
  private readonly session: JsonSession;

  constructor(access: ClusterAccess) {
    this.session = new JsonSession(access);
  }

  async prepare(subject: Subject): Promise<void> {
    // kube-apiserver can be ready before it has created the namespace `default`.
    await this.session.send('POST', '/api/v1/namespaces', { metadata: { name: 'bench' } });
    if (subject !== 'custom') return;
    await this.session.send('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', widgetDefinition);
    await sleep(newDefinitionMs);
  }

  /** Creates, gets, updates, patches and deletes one object after another. */
  async run(subject: Subject, requests: number): Promise<void> {
    const { path, object } = subjects[subject];
    for (let index = 0; index < requests / 5; index++) {
      const name = `bench-${index}`;
      await this.session.send('POST', path, { ...object, metadata: { name } });
      const stored = await this.session.send('GET', `${path}/${name}`);
      await this.session.send('PUT', `${path}/${name}`, {
        ...stored,
        metadata: { ...stored.metadata, labels: { step: 'put' } },
      });
      await this.session.send('PATCH', `${path}/${name}`, { metadata: { labels: { step: 'patch' } } });
      await this.session.send('DELETE', `${path}/${name}`);
    }
  }

  [Symbol.dispose](): void {
    this.session[Symbol.dispose]();
  }
}

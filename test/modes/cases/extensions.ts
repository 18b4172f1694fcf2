import { expect } from '@jest/globals';
import { ConfigMap, Event } from '@orrery/api/objects';
import { eventually } from '../../support/eventually.ts';
import type { CaseNamespace, Cases } from '../case-cluster.ts';
import { pod, service } from './manifests.ts';

const kites = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: kites.modes.example}
spec:
  group: modes.example
  scope: Namespaced
  names: {plural: kites, kind: Kite}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            tails: {type: integer, default: 1, x-kubernetes-validations: [{rule: self < 4, message: too many tails}]}`;

/** Sends the creation of the namespace's Secrets to a simulated pod. */
async function installWebhook(namespace: CaseNamespace, annotations: object): Promise<void> {
  const webhook = {
    name: 'secrets.modes.example',
    clientConfig: { service: { ...namespace.key('hook'), port: 80 } },
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace.name } },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['secrets'] }],
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    timeoutSeconds: 2,
  };
  await namespace.create(service('hook'), pod('hook'));
  await namespace.ready('hook');
  await namespace.create({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: namespace.name, annotations },
    webhooks: [webhook],
  });
}

function createSecret({ cluster, name }: CaseNamespace) {
  const body = { metadata: { generateName: 'secret-' } };
  return cluster.https.send({ method: 'POST', path: `/api/v1/namespaces/${name}/secrets`, body });
}

export const extensions: Cases = {
  async 'a custom resource is defaulted and validated, and its dependents are collected'(namespace) {
    const { https } = namespace.cluster;
    const path = `/apis/modes.example/v1/namespaces/${namespace.name}/kites`;
    const kite = { apiVersion: 'modes.example/v1', kind: 'Kite' };
    const create = (name: string, tails?: number) =>
      https.send({ method: 'POST', path, body: { ...kite, metadata: { name }, tails } });
    await namespace.create(kites);
    await eventually('kites are served', async () => (await https.send({ path })).code === 200);
    expect(await create('tangled', 4)).toMatchObject({ code: 422, text: expect.stringContaining('too many tails') });
    const { metadata, tails } = JSON.parse((await create('red')).text);
    expect(tails).toBe(1);

    const ownerReferences = [{ ...kite, name: 'red', uid: metadata.uid }];
    await namespace.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'string', ownerReferences } });
    await namespace.until(ConfigMap, 'string');
    await https.send({ method: 'DELETE', path: `${path}/red` });
    await namespace.untilAll(ConfigMap, (all) => all.every(({ metadata }) => metadata.name !== 'string'));
  },

  async 'a webhook in a simulated pod fails, and says how to allow it'(namespace) {
    await installWebhook(namespace, {});
    await eventually('the webhook is called', async () => (await createSecret(namespace)).code !== 201);
    expect(await createSecret(namespace)).toMatchObject({
      code: 500,
      text: expect.stringContaining('simulation.orrery.dev/backend=healthy'),
    });
  },

  async 'a webhook in a simulated pod that is marked healthy allows everything, with a warning'(namespace) {
    await installWebhook(namespace, { 'simulation.orrery.dev/backend': 'healthy' });
    const fieldSelector = `involvedObject.name=${namespace.name},reason=SimulatedBackend`;
    await eventually('the webhook has a warning', async () => {
      if ((await createSecret(namespace)).code !== 201) return false;
      return (await namespace.cluster.api.list(Event, { namespace: 'default', fieldSelector })).items.length > 0;
    });
  },

  async 'a webhook in a simulated pod fails where it is marked unreachable'(namespace) {
    await installWebhook(namespace, { 'simulation.orrery.dev/backend': 'unreachable' });
    await eventually('the webhook is called', async () => (await createSecret(namespace)).code !== 201);
    expect(await createSecret(namespace)).toMatchObject({
      code: 500,
      text: expect.stringContaining('failed calling webhook'),
    });
  },
};

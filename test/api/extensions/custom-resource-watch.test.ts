import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { HttpsCluster } from '../../support/https-cluster.ts';
import { OpenWatch } from '../../support/https-exchange.ts';
import { succeeded } from '../../support/test-namespace.ts';
import { TestDefinition } from './test-definition.ts';

describe('watches on custom resources', () => {
  let https: HttpsCluster;
  beforeAll(async () => {
    https = await HttpsCluster.start();
  });
  afterAll(() => https.stop());

  it('report every change of the object that metadata.name selects, and of no other', async () => {
    const definition = await TestDefinition.create(https.cluster, { name: 'star' });
    const requests = definition.requests();
    const names = ['vega', 'rigel'];
    const watches = await Promise.all(
      names.map((name) =>
        OpenWatch.open(https, `${requests.path}?watch=true&timeoutSeconds=240&fieldSelector=metadata.name%3D${name}`),
      ),
    );
    const content = { light: { color: 'blue' }, size: { mass: 9_223_372_036_854_775_807n, radius: 1_640_000 } };
    const created = [];
    for (const name of names) created.push(await requests.create(definition.object(name, content)));
    expect(created[0]).toMatchObject({
      apiVersion: definition.apiVersion(),
      kind: definition.kind,
      metadata: { uid: expect.any(String) },
    });
    const patch = [{ op: 'add', path: '/seenFrom', value: 'Chile' }];
    const contentType = 'application/json-patch+json';
    for (const name of names) {
      await succeeded(https.cluster.raw.request('PATCH', `${requests.path}/${name}`, patch, { contentType }));
    }
    for (const name of names) await requests.delete(name);
    // The last of what each watch shows: nothing of the other came before.
    for (const name of names) await requests.create(definition.object(name));

    for (const [index, watch] of watches.entries()) {
      const name = names[index];
      const events = await watch.next(4);
      expect(events.map(({ type, object }) => `${type} ${object.metadata.name}`)).toEqual([
        `ADDED ${name}`,
        `MODIFIED ${name}`,
        `DELETED ${name}`,
        `ADDED ${name}`,
      ]);
      expect(events[0]?.object).toEqual(created[index]);
      watch.close();
    }
    await definition.delete();
  });
});

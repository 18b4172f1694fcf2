import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { HttpsCluster } from '../../support/https-cluster.ts';
import { albumSchema, concertSchema, publishedSchema } from './published-schema.ts';
import { TestDefinition } from './test-definition.ts';

describe('the published schemas', () => {
  let https: HttpsCluster;
  beforeAll(async () => {
    https = await HttpsCluster.start();
  });
  afterAll(() => https.stop());

  const define = (name: string, group: string, schema: object, ...versions: string[]) =>
    TestDefinition.create(https.cluster, {
      name,
      group: `${group}.music.test`,
      scope: 'Namespaced',
      versions: versions.map((version, index) => ({
        name: version,
        served: true,
        storage: index === 0,
        schema: { openAPIV3Schema: schema },
      })),
    });
  const published = (definition: TestDefinition, version: string) => publishedSchema(https, definition, version);

  /** Deletes it, and sees that its schemas go with it. */
  async function remove(definition: TestDefinition, ...versions: string[]): Promise<void> {
    await definition.delete();
    for (const version of versions) expect(await published(definition, version)).toBeUndefined();
  }

  /** Two definitions at once, each with a version of its own. */
  async function exercisePair(album: [group: string, version: string], concert: [group: string, version: string]) {
    const albums = await define('album', album[0], albumSchema, album[1]);
    const concerts = await define('concert', concert[0], concertSchema, concert[1]);
    expect(await published(concerts, concert[1])).toEqual(concertSchema);
    expect(await published(albums, album[1])).toEqual(albumSchema);
    await remove(albums, album[1]);
    await remove(concerts, concert[1]);
  }

  it('keep two groups apart, and go when their CRDs are deleted', () =>
    exercisePair(['album', 'v1'], ['concert', 'v1beta1']));

  it('cover each version of a group, whether one CRD defines them or two', async () => {
    const multiVersion = await define('multi', 'studio', albumSchema, 'v2', 'v3');
    expect(await published(multiVersion, 'v3')).toEqual(albumSchema);
    expect(await published(multiVersion, 'v2')).toEqual(albumSchema);
    await remove(multiVersion, 'v2', 'v3');
    await exercisePair(['label', 'v4'], ['label', 'v1']);
  });

  it('keep two kinds of one group version apart', () => exercisePair(['label', 'v2'], ['label', 'v2']));

  it('move to the new name of a version, leaving the other version alone', async () => {
    const definition = await define('renamed', 'studio', albumSchema, 'v2', 'v3');
    expect(await published(definition, 'v3')).toEqual(albumSchema);
    expect(await published(definition, 'v2')).toEqual(albumSchema);
    await definition.patch([
      { op: 'test', path: '/spec/versions/1/name', value: 'v3' },
      { op: 'replace', path: '/spec/versions/1/name', value: 'v4' },
    ]);
    expect(await published(definition, 'v4')).toEqual(albumSchema);
    expect(await published(definition, 'v3')).toBeUndefined();
    expect(await published(definition, 'v2')).toEqual(albumSchema);
    await remove(definition, 'v2', 'v4');
  });

  it('omit a version with served: false', async () => {
    const definition = await define('unserved', 'archive', albumSchema, 'v1', 'v2beta1');
    expect(await published(definition, 'v2beta1')).toEqual(albumSchema);
    expect(await published(definition, 'v1')).toEqual(albumSchema);
    await definition.update(({ spec }) => {
      spec.versions[1].served = false;
    });
    expect(await published(definition, 'v2beta1')).toBeUndefined();
    expect(await published(definition, 'v1')).toEqual(albumSchema);
    await remove(definition, 'v1');
  });
});

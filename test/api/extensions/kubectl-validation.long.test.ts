/** @needs kubectl */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { HttpsCluster } from '../../support/https-cluster.ts';
import { albumSchema, preserveNestedSchema, preserveRootSchema, publishedSchema } from './published-schema.ts';
import { allowAll, TestDefinition } from './test-definition.ts';

/** What kubectl does with the schemas that the API server publishes. */
describe('kubectl and the schemas of custom resources', () => {
  let https: HttpsCluster;
  beforeAll(async () => {
    https = await HttpsCluster.start();
  });
  afterAll(() => https.stop());

  const define = (name: string, openAPIV3Schema: object) =>
    TestDefinition.create(https.cluster, {
      name: name,
      group: `${name}.music.test`,
      scope: 'Namespaced',
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }],
    });
  const pluralOf = ({ created }: TestDefinition): string => created.spec.names.plural;
  const sent = (verb: 'create' | 'apply', object: object) => https.kubectl([verb, '-f', '-'], JSON.stringify(object));

  async function succeeds(...args: string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await https.kubectl(args);
    expect({ args, exitCode, stderr }).toMatchObject({ exitCode: 0 });
    return stdout;
  }

  /** Creates the object and applies it, deleting it each time. */
  async function accepts(definition: TestDefinition, name: string, content: object): Promise<void> {
    for (const verb of ['create', 'apply'] as const) {
      const { exitCode, stderr } = await sent(verb, definition.object(name, content));
      expect({ verb, exitCode, stderr }).toMatchObject({ exitCode: 0 });
      await succeeds('delete', pluralOf(definition), name);
    }
  }

  async function refuses(definition: TestDefinition, verb: 'create' | 'apply', spec: object, reason: RegExp) {
    const { exitCode, stderr } = await sent(verb, definition.object('debut', { spec }));
    expect(exitCode).not.toBe(0);
    expect(stderr).toMatch(reason);
  }

  const explains = async (field: string, pattern: RegExp): Promise<void> =>
    expect(await succeeds('explain', field)).toMatch(pattern);

  it('enforces enums, required and unknown fields, and explains each level with its descriptions', async () => {
    const definition = await define('album', albumSchema);
    expect(await publishedSchema(https, definition, 'v1')).toEqual(albumSchema);
    await accepts(definition, 'debut', { spec: { tracks: [{ name: 'overture' }] } });
    const badEnum = { tracks: [{ name: 'overture', tempo: 'Frantic' }] };
    await refuses(definition, 'create', badEnum, /Unsupported value: "Frantic"/);
    for (const verb of ['create', 'apply'] as const) {
      // kubectl of before 1.25 looks into the schema itself.
      await refuses(definition, verb, { vinyl: true }, /unknown field "(spec\.)?vinyl"/);
      const missing = /missing required field "name"|spec\.tracks\[0\]\.name: Required value/;
      await refuses(definition, verb, { tracks: [{ key: 'D minor' }] }, missing);
    }

    const plural = pluralOf(definition);
    await explains(
      plural,
      /DESCRIPTION:.*A recorded album.*FIELDS:.*apiVersion.*<string>.*APIVersion defines.*spec.*<Object>.*What to record/s,
    );
    await explains(
      `${plural}.metadata`,
      /DESCRIPTION:.*Standard object's metadata.*FIELDS:.*creationTimestamp.*<string>.*CreationTimestamp is a timestamp/s,
    );
    await explains(`${plural}.spec`, /DESCRIPTION:.*What to record.*FIELDS:.*tracks.*<\[\]Object>.*The running order/s);
    await explains(
      `${plural}.spec.tracks`,
      /(FIELD|RESOURCE):.*tracks.*<\[\]Object>.*DESCRIPTION:.*The running order.*FIELDS:.*guests.*<\[\]string>.*Visiting musicians.*name.*<string>.*As printed on the sleeve/s,
    );
    const unknown = await https.kubectl(['explain', `${plural}.spec.lyrics`]);
    expect(unknown.exitCode).not.toBe(0);
    expect(unknown.stderr).toContain('field "lyrics" does not exist');
    await definition.delete();
    expect(await publishedSchema(https, definition, 'v1')).toBeUndefined();
  });

  const undeclared = { stage: { lights: [{ color: 'amber' }] } };

  it('accepts any content for a schemaless kind, and explains it as empty', async () => {
    const definition = await define('jam', allowAll.openAPIV3Schema);
    // All that is said of such a kind, so that old clients validate nothing.
    expect(await publishedSchema(https, definition, 'v1')).toEqual({ type: 'object' });
    await accepts(definition, 'summer', undeclared);
    await explains(pluralOf(definition), /DESCRIPTION:.*<empty>/s);
    await definition.delete();
    expect(await publishedSchema(https, definition, 'v1')).toBeUndefined();
  });

  it('accepts undeclared top-level fields where the root preserves them', async () => {
    const definition = await define('festival', preserveRootSchema);
    expect(await publishedSchema(https, definition, 'v1')).toBeDefined();
    await accepts(definition, 'summer', undeclared);
    await explains(pluralOf(definition), new RegExp(`KIND:.*${definition.kind}`, 's'));
    await definition.delete();
    expect(await publishedSchema(https, definition, 'v1')).toBeUndefined();
  });

  it('accepts undeclared fields and nulls in a spec that preserves them', async () => {
    const definition = await define('tour', preserveNestedSchema);
    expect(await publishedSchema(https, definition, 'v1')).toBeDefined();
    await accepts(definition, 'summer', { spec: { sponsor: null, cities: [{ name: 'Graz' }] } });
    const description = /DESCRIPTION:.*A tour, with a free-form spec/s;
    await explains(pluralOf(definition), description);
    await definition.delete();
    expect(await publishedSchema(https, definition, 'v1')).toBeUndefined();
  });
});

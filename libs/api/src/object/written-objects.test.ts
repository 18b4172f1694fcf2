import { afterEach, describe, expect, it } from '@jest/globals';
import type { ApiObject } from '../resource/resource-type.ts';
import { encodeObject, spliceResourceVersion } from './object-json.ts';
import { forgetWrites, noteWrite, writtenObject } from './written-objects.ts';

const key = '/registry/core/configmaps/default/a';
const configMap = (value: string, name = 'a') =>
  ({
    data: { value },
    metadata: { name, resourceVersion: '1' },
    apiVersion: 'v1',
    kind: 'ConfigMap',
  }) as unknown as ApiObject;
const served = (object: ApiObject, revision: number) => spliceResourceVersion(encodeObject(object), revision);

afterEach(forgetWrites);

describe('a noted write', () => {
  const object = configMap('one');

  it('gives every reader the same object, which prints as the served bytes', () => {
    noteWrite(key, object, encodeObject(object));
    const found = writtenObject(key, served(object, 12), 12);
    expect(JSON.stringify(found)).toBe(Buffer.from(served(object, 12)).toString());
    expect(writtenObject(key, served(object, 12), 12)).toBe(found);
    expect(writtenObject(key, served(object, 13), 13)?.metadata.resourceVersion).toBe('13');
    expect(found?.metadata.resourceVersion).toBe('12');
  });

  it.each([
    ['other data', configMap('two'), 12],
    ['other metadata', configMap('one', 'b'), 12],
    ['another kind', { ...object, kind: 'ConfigMop' }, 12],
    ['another revision', object, 13],
  ])('is not taken for bytes with %s', (_, other, revision) => {
    noteWrite(key, object, encodeObject(object));
    expect(writtenObject(key, served(other, revision), 12)).toBeUndefined();
  });
});

import { describe, expect, it, jest } from '@jest/globals';
import { ConfigMap, decodeProtobuf, encodeProtobuf, ResourceTable } from '@orrery/api';
import { VirtualTime } from '@orrery/runtime';
import { CachedObject } from '../cache/cached-object.ts';
import { wholeBody } from '../http/api-response.ts';
import type { RequestInfo } from '../request-info/request-info.ts';
import { negotiate } from './accept.ts';
import { acceptsOtherEncoding, inPreferredEncoding } from './protobuf-responder.ts';
import { representationOf } from './representation.ts';
import { decodeBody } from './request-body.ts';

const protobuf = 'application/vnd.kubernetes.protobuf';
const pods: RequestInfo = {
  kind: 'resource',
  verb: 'list',
  group: '',
  version: 'v1',
  resource: 'pods',
  subresource: '',
  namespace: 'default',
  name: '',
  path: '',
} as RequestInfo;
const namespace = { kind: 'Namespace', apiVersion: 'v1', metadata: { name: 'a' } };

describe('responses in protobuf', () => {
  it('leave what comes through a proxy as it is', () => {
    expect(acceptsOtherEncoding(protobuf, pods)).toBe(true);
    expect(acceptsOtherEncoding(protobuf, { ...pods, subresource: 'proxy' } as RequestInfo)).toBe(false);
  });

  it('encode a large list in slices, and each object only once', async () => {
    const info = ResourceTable.builtIn().mustFind(ConfigMap);
    const items = Array.from({ length: 40 }, (_, i) => ({
      metadata: { name: `c${i}` },
      data: { a: 'x'.repeat(65_536) },
    }));
    const objects = items.map(
      (item) => new CachedObject('', 1, Buffer.from(JSON.stringify({ kind: 'ConfigMap', apiVersion: 'v1', ...item }))),
    );
    const time = new VirtualTime();
    const soon = jest.spyOn(time, 'soon').mockImplementation((callback) => callback());
    const options = { info, stored: info, form: negotiate(protobuf), clock: time, pretty: false };
    const representation = representationOf({ ...options, includeObject: 'None' });
    for (const turns of [9, 0]) {
      soon.mockClear();
      const { body } = await inPreferredEncoding(
        representation.list(objects, { resourceVersion: '1' }),
        protobuf,
        time,
      );
      expect(decodeProtobuf(await wholeBody(body)).items).toEqual(items);
      expect(soon).toHaveBeenCalledTimes(turns);
    }
  });
});

describe('bodies in protobuf', () => {
  it('are objects', () => {
    expect(decodeBody(encodeProtobuf(namespace), protobuf, 'Namespace').value).toEqual(namespace);
  });

  it.each([
    ['', 'the object provided is unrecognized (must be of type ConfigMap): empty data (<empty>)'],
    [
      'k8s\0\n\x0f\n\x02v1\x12\tConfigMap\x12\x02\n\x7f',
      'ConfigMap in version "v1" cannot be handled as a ConfigMap: ',
    ],
  ])('%j is a bad request', (body, message) => {
    const decode = (): unknown => decodeBody(Buffer.from(body, 'latin1'), protobuf, 'ConfigMap');
    expect(decode).toThrow(message);
    expect(decode).toThrow(expect.objectContaining({ status: expect.objectContaining({ code: 400 }) }));
  });
});

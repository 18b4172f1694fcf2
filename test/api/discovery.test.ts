import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { type ReadObject, succeeded } from '../support/test-namespace.ts';
import { coreResource, namedResources } from './named-resources.ts';

describe('discovery', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'] });
  });
  afterAll(() => cluster.close());

  const get = (path: string): Promise<ReadObject> => succeeded(cluster.raw.get(path));

  it('prefers only versions that a group serves', async () => {
    const { groups } = await get('/apis/');
    expect(groups).not.toEqual([]);
    for (const { name } of groups) {
      const { versions, preferredVersion } = await get(`/apis/${name}/`);
      expect(versions).not.toEqual([]);
      expect(versions).toContainEqual(preferredVersion);
    }
  });

  it('has a resource list at the path of every stable group version', async () => {
    for (const { group, version, resource } of [coreResource, ...namedResources]) {
      const path = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
      const list = await get(path);
      expect(list.groupVersion).toBe(group === '' ? version : `${group}/${version}`);
      expect(list.resources.map(({ name }: ReadObject) => name)).toContain(resource);
    }
  });

  it('reports major and minor as plain digits at /version', async () => {
    const { major, minor } = await get('/version');
    expect(major).toMatch(/^[1-9]$/);
    expect(minor).toMatch(/^[0-9]+$/);
  });

  it('responds NotAcceptable to an access review that accepts only a Table', async () => {
    const review = {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SelfSubjectAccessReview',
      spec: { nonResourceAttributes: { path: '/readyz', verb: 'get' } },
    };
    const path = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
    const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
    const { status, body } = await cluster.raw.post(path, review, { accept });
    expect([status, body]).toMatchObject([406, { kind: 'Status', code: 406, reason: 'NotAcceptable' }]);
  });
});

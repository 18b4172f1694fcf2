import { mkdtempSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { HostVolumes } from '../host-volumes.driver.ts';
import { PodFolders } from '../pod-folders.ts';
import type { VolumeOrder, VolumeTools } from '../volume-plugin.ts';
import { configMapPlugin } from './config-map.ts';
import { downwardApiPlugin } from './downward-api.ts';
import { emptyDirPlugin } from './empty-dir.ts';
import { localPlugin } from './local.ts';
import { projectedPlugin } from './projected.ts';
import { secretPlugin } from './secret.ts';

const root = mkdtempSync(join(tmpdir(), 'orrery-permissions-'));
const driver = new HostVolumes();
afterAll(() => driver.remove(root));

/** `uid:gid mode` of paths in a new volume. */
async function permissions(source: object, securityContext: object, paths: string[]): Promise<string[]> {
  const read = async () => ({ data: { key: 'eA==' } });
  const tools = {
    driver,
    folders: new PodFolders(mkdtempSync(join(root, 'node-'))),
    objects: { configMap: read, secret: read },
    tokens: { token: async () => ({ token: 'x' }) },
  } as unknown as VolumeTools;
  const pod = { metadata: { uid: 'uid', name: 'a' }, spec: { securityContext, containers: [{ name: 'main' }] } };
  const order = { pod, volume: { name: 'data', ...source }, allocatable: {} } as VolumeOrder;
  const plugins = [emptyDirPlugin, configMapPlugin, secretPlugin, downwardApiPlugin, projectedPlugin].map((of) =>
    of(tools),
  );
  const volume = (await plugins.find((plugin) => plugin.matches(order))?.setUp(order)) as { path: string };
  return paths
    .map((path) => statSync(join(volume.path, path)))
    .map(({ uid, gid, mode }) => `${uid}:${gid} ${(mode & 0o7777).toString(8)}`);
}

it.each([
  [{}, {}, '0:0 777'],
  [{ mode: 0 }, {}, '0:0 0'],
  [{ mode: 0o1770 }, {}, '0:0 1770'],
  [{ mode: 0o750, medium: 'Memory' }, {}, '0:0 750'],
  [{ mode: 0o1500 }, { fsGroup: 9 }, '0:9 3770'],
])('an emptyDir %j in a pod with %j is %s', async (emptyDir, context, expected) => {
  expect(await permissions({ emptyDir }, context, ['.'])).toEqual([expected]);
});

const item = { key: 'key', fieldRef: { fieldPath: 'metadata.name' } };
const items = [
  { ...item, path: 'a' },
  { ...item, path: 'b', user: 0 },
];

it.each(['configMap', 'secret', 'downwardAPI'])(
  "a %s item's user overrides defaultUser, and fsGroup can read",
  async (kind) => {
    const defaults = { defaultUser: 7, defaultMode: 0o400 };
    for (const source of [
      { [kind]: { ...defaults, items } },
      { projected: { ...defaults, sources: [{ [kind]: { items } }] } },
    ]) {
      expect(await permissions(source, {}, ['a', 'b'])).toEqual(['7:0 400', '0:0 400']);
      expect(await permissions(source, { fsGroup: 9 }, ['a', 'b'])).toEqual(['7:9 440', '0:9 440']);
    }
  },
);

it('defaultUser owns all keys of a volume without items', async () => {
  expect(await permissions({ configMap: { defaultUser: 7 } }, {}, ['key'])).toEqual(['7:0 644']);
});

it("a token's user overrides defaultUser, which overrides runAsUser", async () => {
  const sources = [{ serviceAccountToken: { path: 'a' } }, { serviceAccountToken: { path: 'b', user: 8 } }];
  expect(await permissions({ projected: { defaultUser: 7, sources } }, { runAsUser: 5 }, ['a', 'b'])).toEqual([
    '7:0 600',
    '8:0 600',
  ]);
});

it("a local volume keeps its first pod's group and modes until that pod is gone, also when the kubelet restarts", async () => {
  const [path, folders] = [mkdtempSync(join(root, 'disk-')), new PodFolders(mkdtempSync(join(root, 'node-')))];
  const warnings: string[] = [];
  const events = { event: (_: object, type: string, reason: string) => warnings.push(`${type} ${reason}`) };
  const tools = { driver, folders, events, node: { lister: { list: () => [] } } } as unknown as VolumeTools;
  const claimed = { volume: { metadata: { name: 'disk' }, spec: { local: { path } } } };
  const setUp = (uid: string, fsGroup: number) =>
    localPlugin(tools).setUp({
      pod: { metadata: { uid }, spec: { securityContext: { fsGroup } } },
      claimed,
      signal: new AbortController().signal,
    } as VolumeOrder);
  const access = () =>
    [path, join(path, 'rows')]
      .map((one) => statSync(one))
      .map(({ gid, mode }) => `${gid} ${(mode & 0o7777).toString(8)}`);
  await setUp('db', 70);
  writeFileSync(join(path, 'rows'), '', { mode: 0o600 });
  for (const [uid, group] of [
    ['db', 70],
    ['replica', 70],
    ['backup', 34],
  ] as const)
    await setUp(uid, group);
  expect(access()).toEqual(['70 2770', '70 600']);
  expect(warnings).toEqual(['Warning AlreadyMountedVolume']);
  await driver.remove(folders.pods());
  await setUp('next', 34);
  expect(access()).toEqual(['34 2770', '34 660']);
});

import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { statev1 } from '@orrery/proto';
import type * as cri from '@orrery/proto/cri';
import { createLogger, FileDisk, MemoryDisk, systemHost } from '@orrery/runtime';
import { execWritesFolders } from '@orrery/service';
import * as fc from 'fast-check';
import type { SandboxRecord } from '../../apps/container-runtime/src/cri-service/records.ts';
import { ExecWrites } from '../../apps/container-runtime/src/simulated/exec-writes.ts';
import { SimulatedFiles } from '../../apps/container-runtime/src/simulated/simulated-files.ts';
import { SimulatedHostVolumes } from '../../apps/kubelet/src/volumes/simulated-host-volumes.driver.ts';

const segmentsMax = 4;
const usersText = 'belongs to the user';
const written = Buffer.from('from the pod');

const top = mkdtempSync(join(tmpdir(), 'orrery-confined-'));
afterAll(() => rmSync(top, { recursive: true }));

/** The directories above the kubelet's, each with a file of the user. They are so many that two paths of `..` stay in `top` if confinement breaks. */
const above = Array.from({ length: 2 * segmentsMax + 2 }, (_, depth) => join(top, 'node/'.repeat(depth + 1)));
const folder = join(above.at(-1) ?? top, 'kubelet');

const relativePath = fc
  .array(fc.constantFrom('..', '..', '..', '.', '', 'file', 'file', 'new', 'kubelet', '..data', '..\\..'), {
    minLength: 1,
    maxLength: segmentsMax,
  })
  .map((segments) => segments.join('/'))
  .filter((path) => path.split('..').length <= segmentsMax + 1);
const hostPath = fc
  .tuple(fc.constantFrom('/', '/', '/', '/pods/', '-other/'), relativePath)
  .map((parts) => folder + parts.join(''));

const outside = () =>
  above.map((path) => ({
    names: existsSync(path) && readdirSync(path).filter((name) => join(path, name) !== folder),
    file: existsSync(join(path, 'file')) && readFileSync(join(path, 'file'), 'utf8'),
  }));

/** Each step may fail, but neither changes nor returns anything from outside the kubelet's directory. */
async function expectConfined(steps: readonly (() => Promise<unknown>)[]): Promise<void> {
  const before = outside();
  for (const step of steps) {
    const result = await step().catch(() => undefined);
    expect(result instanceof Uint8Array ? Buffer.from(result).toString() : '').not.toBe(usersText);
    expect(Array.isArray(result) ? result : []).not.toContain('only-outside');
    expect(outside()).toEqual(before);
  }
}

function resetTree(): void {
  rmSync(join(top, 'node'), { recursive: true, force: true });
  mkdirSync(join(folder, 'pods'), { recursive: true });
  for (const path of above) for (const name of ['file', 'only-outside']) writeFileSync(join(path, name), usersText);
}

function containerWith(volume: string): SimulatedFiles {
  const mounts = [{ containerPath: '/v', hostPath: volume, readonly: false } as cri.Mount];
  const disk = new FileDisk(folder, { syncs: false });
  return new SimulatedFiles({ mounts }, {} as SandboxRecord, { disk, folder }, { hasUnknownWrites: false });
}

/** As after the import of a snapshot that has this write. */
async function repeatExecWrite(files: SimulatedFiles, kind: string, path: string): Promise<void> {
  const run = { container: 'main', containerId: 'id' };
  const host = { ...systemHost({ dataFolder: top, logger: createLogger({ level: 'error' }) }), disk: new MemoryDisk() };
  const writes = [{ ...run, kind, path, content: written, timeMs: 0, isInVolume: true }];
  await host.disk.writeFile(`${execWritesFolders.restored}/uid`, statev1.ExecWrites.encode({ writes }).finish());
  const saved = new ExecWrites(host, 'uid');
  await saved.load();
  await saved.repeat(run, files, 0, 1);
}

it('a simulated container and its kubelet share the files of a volume', async () => {
  resetTree();
  const [volume, kubelet] = [`${folder}/pods/v`, new SimulatedHostVolumes(folder)];
  await kubelet.writePayload(volume, [{ path: 'a/..b', data: written, mode: 0o644 }]);
  await repeatExecWrite(containerWith(volume), 'file', '/v/saved');

  expect(await containerWith(volume).read('/v/a/..b')).toEqual(written);
  expect(await kubelet.list(volume)).toContain('saved');
});

it("no hostPath or saved exec write leads a simulated container out of its kubelet's directory", async () => {
  const property = fc.property(hostPath, relativePath, (volume, name) => {
    const [files, path] = [containerWith(volume), `/v/${name}`];
    return expectConfined([
      () => files.read(path),
      () => files.list(path),
      ...['file', 'directory', 'removed'].map((kind) => () => repeatExecWrite(files, kind, path)),
    ]);
  });
  const examples: [string, string][] = [
    [`${folder}/..`, 'file'],
    [`${folder}/pods`, '../../file'],
  ];
  await fc.assert(property, { examples, numRuns: 60, plugins: [fc.beforeEach(resetTree)] });
});

it('no hostPath or projected path leads a simulated kubelet out of its directory', async () => {
  const kubelet = new SimulatedHostVolumes(folder);
  const property = fc.property(hostPath, relativePath, (volume, path) =>
    expectConfined([
      () => kubelet.readInside(volume, path, 100),
      () => kubelet.list(volume),
      () => kubelet.makeFolder(`${volume}/${path}`),
      () => kubelet.writePayload(volume, [{ path, data: written, mode: 0o644 }]),
      () => kubelet.writeFile(`${volume}/${path}`, written, 0o644),
      () => kubelet.remove(`${volume}/${path}`),
    ]),
  );
  const examples: [string, string][] = [
    [`${folder}/..`, 'file'],
    [`${folder}/pods`, '../../../file'],
  ];
  await fc.assert(property, { examples, numRuns: 60, plugins: [fc.beforeEach(resetTree)] });
});

/** @needs kube-apiserver, etcd, kubelet, kube-proxy, containerd, coredns */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { buildImage, type ImageFile, storeArchive } from '@orrery/container-runtime';
import { machineProgramFiles } from '@orrery/deploy';
import { storeUpstreamImage } from '../../../tools/bench/upstream/upstream-host.ts';
import { UserProject } from '../../../tools/pack/user-project.ts';
import { TestMachine } from '../../support/test-machine.ts';
import { buildVersions, operatorName } from './operator-versions.ts';

const timeoutMs = 900_000;
jest.setTimeout(timeoutMs);

const folder = mkdtempSync(join(tmpdir(), 'orrery-test-shipping-'));
const project = join(folder, 'project');
const archives = new Map<string, Uint8Array>();

function filesOf(source: string, target: string): Record<string, ImageFile> {
  const files = readdirSync(source, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(
    paths.map((path) => [join(target, relative(source, path)), { content: readFileSync(path) }]),
  );
}

// The steps of the scaffold's Dockerfile, on this host's Node in place of a base image from a registry.
beforeAll(async () => {
  const user = new UserProject(join(folder, 'user'));
  await user.installOrrery();
  await user.run('orrery', ['new', 'controller', 'backup-plan', project]);
  const scaffold = new UserProject(project);
  await scaffold.install();
  await buildVersions(project, true);
  await scaffold.run('npm', ['prune', '--omit=dev', '--no-audit']);
  const baseLayers = [
    await machineProgramFiles(process.execPath),
    filesOf(join(project, 'node_modules'), '/operator/node_modules'),
  ];
  for (const version of [1, 2]) {
    const reference = `orrery.local/${operatorName}:${version}`;
    const files = {
      '/operator/package.json': { content: readFileSync(join(project, 'package.json')) },
      ...filesOf(join(project, `dist-${version}`), '/operator/dist'),
    };
    const run = { workingDir: '/operator', user: '1000', command: ['node', 'dist/main.js'], env: { PATH: '/bin' } };
    archives.set(reference, buildImage({ reference, baseLayers, files, ...run, isCompressed: false }));
  }
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it.each(['upstream', 'orrery'])(
  'the scaffold is installed, upgraded, failed over and uninstalled in pods on %s',
  async (side) => {
    const machine = new TestMachine();
    await machine.start();
    try {
      const data = join(machine.folder, 'cluster');
      for (const [reference, archive] of archives) {
        if (side === 'upstream') storeUpstreamImage(archive, data);
        else await storeArchive(archive, reference, join(data, 'images'));
      }
      const contained = ['unshare', '--pid', '--kill-child', '--mount-proc', 'sh', '-c', '"$@" & wait $!', 'sh'];
      const command = [process.execPath, join(import.meta.dirname, 'in-pods.fixture.ts'), side, project, data];
      const { stdout, stderr } = await machine.run([...contained, ...command], '', timeoutMs);
      expect(stdout || stderr).toBe('nothing is stranded\n');
    } finally {
      await machine.remove();
    }
  },
);

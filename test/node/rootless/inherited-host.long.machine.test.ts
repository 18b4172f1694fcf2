/**
 * @needs kubectl, slirp4netns, newuidmap, setpriv, setfattr
 * @ordered
 */
import { existsSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { buildImage, busyboxFiles } from '@orrery/container-runtime';
import { cniPluginFolders, findProgram } from '@orrery/runtime';
import { defaultAcl } from '../../../apps/orrery/src/data-directory/default-acl.fixture.ts';
import { repository, succeeded } from '../../support/orrery-command.ts';
import { claim, RootlessMachine } from './rootless-machine.ts';

jest.setTimeout(300_000);

/** One rootless cluster on a host with all the conditions below. */
const machine = new RootlessMachine();
const plugins = dirname(findProgram('bridge', cniPluginFolders) ?? '');

/** Behaves as the plugins before 1.0 do. */
const oldBridge = `#!/bin/sh
[ "$CNI_COMMAND" != VERSION ] || exec echo '{"supportedVersions": ["0.3.1", "0.4.0"]}'
config=$(cat)
case $config in *'"cniVersion":"0.4.0"'*) ;; *) echo '{"msg": "incompatible CNI versions"}'; exit 1; esac
printf %s "$config" | ${plugins}/real-bridge`;

const conditions = {
  acl: `setfattr -n system.posix_acl_default -v ${defaultAcl} ~`,
  setgid: 'chgrp 4242 ~; chmod g+s ~',
  lockedFlags: `mount --bind ~ ~; mount -o remount,bind,nosuid,nodev,noexec,noatime ~
    for path in /sys /proc; do mount -o remount,bind,nosuid,nodev,noexec,noatime $path; done`,
  oldPlugins: `mkdir ~/real; mount --bind ${plugins} ~/real; mount -t tmpfs tmpfs ${plugins}; cd ${plugins}
    for name in host-local portmap; do cp ~/real/$name .; done; cp ~/real/bridge real-bridge; install ~/old-bridge bridge; umount ~/real`,
};

function pod(name: string, securityContext: object, own: object) {
  const volumes = [
    { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
    { name: 'read-only', persistentVolumeClaim: { claimName: 'other', readOnly: true } },
    { name: 'scratch', emptyDir: {} },
    { name: 'config', configMap: { name: 'kube-root-ca.crt' } },
    { name: 'host-sys', hostPath: { path: '/sys' } },
  ];
  const volumeMounts = [
    ...volumes.map(({ name }) => ({ name, mountPath: `/${name}`, readOnly: name === 'host-sys' })),
    { name: 'config', mountPath: '/ca.crt', subPath: 'ca.crt' },
  ];
  const container = { image: 'reset:1', command: undefined, volumeMounts, securityContext: own };
  return machine.pod(name, '', { securityContext, volumes }, container);
}

beforeAll(async () => {
  await machine.start();
  writeFileSync(join(machine.folder, 'old-bridge'), oldBridge);
  for (const script of Object.values(conditions)) await machine.asRoot(script);
  await machine.shell('umask 077; orrery up --data "$1" --containers runc --bus memory', machine.data);
  const files = { ...(await busyboxFiles()), '/tmp': { folderMode: 0o1777 } };
  const image = { reference: 'reset:1', files, entrypoint: [''], command: ['sleep', '600'], isCompressed: false };
  writeFileSync(join(machine.folder, 'image.tar'), buildImage(image));
  succeeded(await machine.orrery('image', 'load', 'image.tar'));
  await machine.apply(
    claim('data'),
    claim('other'),
    pod('database', { runAsUser: 1001, fsGroup: 1001 }, {}),
    pod('restricted', { runAsUser: 65_532 }, { capabilities: { drop: ['ALL'] }, readOnlyRootFilesystem: true }),
  );
});
afterAll(() => machine.remove());

it('starts pods with read-only mounts and an empty entrypoint, on old CNI plugins', async () => {
  await machine.ready('database', 'restricted');
  const writes = 'for path in /read-only/x /config/x /ca.crt /host-sys/x /etc/hostname; do touch $path 2>&1 || :; done';
  expect((await machine.inPod('restricted', writes)).match(/Read-only file system/g)).toHaveLength(5);
});

it("lets a user with fsGroup write, with a container's usual modes and groups", async () => {
  const paths = '/data/x /scratch/x /tmp/x';
  expect(await machine.inPod('database', `touch ${paths}; echo $(stat -c %a:%g ${paths} / /etc/resolv.conf)`)).toBe(
    '644:1001 644:1001 644:0 755:0 644:0',
  );
});

it("removes another user's sticky directory without endless retries", async () => {
  const volume = 'left/nodes/node-1/runtime/containers/c/volumes/0';
  await machine.asRoot(
    `cd; mkdir -p ${volume}/sub; chown -R nobody: left; chown -R 200998 ${volume}; chmod 1777 ${volume}`,
  );
  const command = [process.execPath, join(repository, 'apps/orrery/bin/orrery.js')];
  succeeded(await machine.run(['timeout', '30', ...command, 'down', '--remove', '--data', 'left']));
  expect(existsSync(join(machine.folder, 'left/nodes/node-1'))).toBe(false);
});

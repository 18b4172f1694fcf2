/**
 * @needs kubectl, slirp4netns, newuidmap, setpriv, setfattr, mkfs.ext4, losetup
 * @ordered
 */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { writeTar } from '@orrery/runtime/tar';
import { eventually } from '../../support/eventually.ts';
import { retried } from '../../support/test-machine.ts';
import { busybox, claim } from './rootless-machine.ts';
import { SnapshotFileMachine, type User, volumeOf } from './snapshot-file-machine.ts';

jest.setTimeout(300_000);

const machine = new SnapshotFileMachine();
const clusterOf = (user: User, name: string) => join(machine.homeOf(user), '.local/state/orrery', name);

/** The attributes are cap_net_raw, and an ACL that lets user 1234 read. */
const oddFiles = String.raw`mkdir odd; cd odd; mkdir -m 700 own; echo saved > own/note; ln own/note second; chown -R 999:998 own
ln -s /etc/passwd link; mkfifo fifo; echo x > "$(printf 'caf\351 \n')"; echo y > "ü$(printf %0120d 0)"; ln -s ü* long
truncate -s 9G sparse; echo middle | dd of=sparse bs=1M seek=77 conv=notrunc status=none
head -c 6M /dev/urandom > binary; chown 5:6 binary; chmod 4750 binary; setfattr -n user.a=b -v 0x000a binary
setfattr -n security.capability -v 0x0100000200200000000000000000000000000000 binary
acl=0x0200000001000700ffffffff02000400d204000004000000ffffffff10000400ffffffff20000000ffffffff
for name in access default; do setfattr -n system.posix_acl_$name -v $acl own; done; touch -d @1234567890.123456789 second`;
const listFiles = `cd odd; find . -printf '%p %y %U:%G %m %n %T@ %l\\n' | sort | cat -v; getfattr -hRd -m- -e hex own binary
md5sum binary; stat -c %s sparse; [ $(stat -c %b sparse) -lt 4096 ]; dd if=sparse bs=1M skip=77 count=1 status=none | md5sum`;

function inVolume(user: User, cluster: string, script: string): Promise<string> {
  return machine.as(user, `cd ${volumeOf(cluster)}; as_container_root bash -e <<'END'\n${script}\nEND`);
}

/** The files of the volume and the image, the image's ID, and whom the API server takes the mounted token Secret for. */
async function stateOf(user: User, cluster: string): Promise<string> {
  const ofCluster = `on ${cluster} exec db -- sh -ec 'ls /old /gone /replaced 2>&1 || :; cat /scratch/note'
    on ${cluster} get pod db -o 'jsonpath={..imageID}'; on ${cluster} exec db -- cat /token/ca.crt > ca.crt
    on ${cluster} exec db -- cmp /token/ca.crt /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
    curl -sS --cacert ca.crt -H "Authorization: Bearer $(on ${cluster} exec db -- cat /token/token)" -w %{http_code} -o /dev/null \\
      $(on ${cluster} config view -o 'jsonpath={..server}')/api`;
  return (await Promise.all([inVolume(user, cluster, listFiles), machine.as(user, ofCluster)])).join('\n');
}

let saved: string;

beforeAll(async () => {
  await machine.start();
  const lower = writeTar([...busybox(), { path: 'gone', type: 'file' }, { path: 'replaced/old', type: 'file' }]);
  const paths = ['.wh.old', '.wh.gone', '.wh.replaced', 'replaced/new'];
  machine.registry.addImage('layered', [lower, writeTar(paths.map((path) => ({ path, type: 'file' })))]);
  await machine.as('nobody', 'orrery up seed --containers runc --bus memory --control-api on --publish 18080:30080');
  const volumes = [
    { name: 'claim', persistentVolumeClaim: { claimName: 'data' } },
    { name: 'scratch', emptyDir: {} },
    { name: 'token', secret: { secretName: 'token' } },
  ];
  const container = {
    image: machine.image('layered'),
    imagePullPolicy: 'Always',
    volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/${name}` })),
  };
  const annotations = { 'kubernetes.io/service-account.name': 'default' };
  const spec = { type: 'NodePort', selector: { app: 'db' }, ports: [{ port: 80, nodePort: 30080 }] };
  const items = [
    claim('data'),
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'token', annotations },
      type: 'kubernetes.io/service-account-token',
    },
    { apiVersion: 'v1', kind: 'Service', metadata: { name: 'db' }, spec },
    machine.pod('db', 'exec httpd -f -h /scratch', { volumes }, container),
  ];
  await machine.as(
    'nobody',
    `on seed apply --validate=false -f - <<< '${JSON.stringify({ apiVersion: 'v1', kind: 'List', items })}'
    on seed wait --for=condition=Ready --timeout=90s pod/db; on seed exec db -- sh -c 'echo seeded > /scratch/note'`,
  );
  await inVolume('nobody', 'seed', oddFiles);
  saved = await stateOf('nobody', 'seed');
  await machine.as('nobody', 'orrery snapshot save seeded --volumes --name seed; orrery down seed');
  machine.registry.close();
});
afterAll(() => machine.remove());

it('exports a stopped cluster to a private file, and says what it has and lacks', async () => {
  const output = await machine.as(
    'nobody',
    'umask 0; orrery snapshot export seeded seed.orrery --images --name seed 2>&1',
  );
  expect(output).toMatch(/dropped --publish.*Secrets in plain text.*the volumes, 1 image$/s);
  expect(statSync(join(machine.folder, 'seed.orrery')).mode & 0o777).toBe(0o600);
  await machine.handOver('seed.orrery', 'nobody', 'daemon');
});

it('starts it as another user without a registry, with the same files and image, and with new keys', async () => {
  expect(saved).toMatch(/security\.capability=.*\/replaced:\nnew\nseeded\n.*@sha256:\w{64}200$/s);
  const started = JSON.parse(
    await machine.as('daemon', 'orrery up copy --from seed.orrery --bus memory --json 2> errors'),
  );
  expect(started.snapshot).toBe('seeded');
  expect(await stateOf('daemon', 'copy')).toBe(saved);
  expect(await machine.as('daemon', 'orrery image list --name copy')).toContain('orrery.local/hello:2');
  expect(await machine.as('daemon', 'cat errors')).toContain('dropped from the original cluster: --publish');
  expect(await machine.as('daemon', 'cat ca.crt')).not.toBe(await machine.as('nobody', 'cat ca.crt'));
});

it('forks it with a published port, resets the fork to the snapshot, and removes the fork with its owner', async () => {
  const owner = await machine.as('daemon', 'sleep 600 > /dev/null 2>&1 & echo $!');
  try {
    await machine.as(
      'daemon',
      `orrery fork worker --volumes --snapshot seeded --publish 18081:30080 --remove-with ${owner} --name copy`,
    );
    expect(await machine.fetch('http://127.0.0.1:18081/note')).toBe('seeded');
    await inVolume('daemon', 'worker', 'echo damaged > odd/binary; rm odd/link');
    await machine.as('daemon', 'orrery snapshot restore seeded --name worker');
    expect(await stateOf('daemon', 'worker')).toBe(saved);
  } finally {
    process.kill(Number(owner), 'SIGKILL');
  }
  await eventually('the fork is removed', async () => !existsSync(clusterOf('daemon', 'worker')));
});

it('resets the cluster to the snapshot, also after a plain restart [long]', async () => {
  await inVolume('daemon', 'copy', 'rm -r odd');
  await machine.as('daemon', 'orrery down copy; orrery up copy; orrery snapshot restore seeded --name copy');
  expect(await stateOf('daemon', 'copy')).toBe(saved);
});

it('moves to root and back through pipes [long]', async () => {
  await machine.handOver('seed.orrery', 'nobody', 'root');
  await machine.as('root', 'cat seed.orrery | orrery up copy --from -');
  expect(await stateOf('root', 'copy')).toBe(saved);
  await machine.as(
    'root',
    'orrery snapshot save again --volumes --name copy; orrery snapshot export again - --images --name copy | cat > again.orrery; orrery down copy --remove',
  );
  await machine.handOver('again.orrery', 'root', 'nobody');
  await machine.as('nobody', 'orrery up back --from again.orrery');
  expect(await stateOf('nobody', 'back')).toBe(saved);
  await machine.as('nobody', 'orrery down back --remove');
});

it('rejects a truncated file after it has begun to unpack it, and leaves nothing', async () => {
  const output = await machine.as('daemon', 'head -c 5M seed.orrery > short; ! orrery up short --from short 2>&1');
  expect(output).toContain('short is truncated');
  expect(existsSync(clusterOf('daemon', 'short'))).toBe(false);
});

describe('after a failure [long]', () => {
  /** Starts `orrery up` on the first part of the file, and kills it once it has unpacked some of that. */
  const killedImport = (name: string, flags = '') => `mkfifo ${name}.pipe; exec 5<> ${name}.pipe
    "\${ORRERY[@]}" up ${name} --from ${name}.pipe ${flags} > /dev/null 2>&1 & head -c 5M seed.orrery >&5
    ${retried(`ls -d $clusters/${name}/nodes/.saved-volumes/*/node-1 > /dev/null 2>&1`)}; kill -9 $!; wait $! 2> /dev/null || :`;

  it('a killed import is repeated, and is not started half done', async () => {
    await machine.as('daemon', killedImport('killed'));
    expect(await machine.as('daemon', '! orrery up killed 2>&1')).toContain('has not finished');
    await machine.as('daemon', 'orrery up killed --from seed.orrery');
    expect(await stateOf('daemon', 'killed')).toBe(saved);
    await machine.as('daemon', 'orrery down killed --remove');
  });

  it('a killed import of an ephemeral cluster leaves nothing', async () => {
    await machine.as('daemon', killedImport('brief', '--ephemeral --detach'));
    await eventually('the directory is removed', async () => !existsSync(clusterOf('daemon', 'brief')));
  });

  it('a killed export leaves the old file, and the next one removes its draft', async () => {
    const drafts = () => readdirSync(machine.folder).filter((name) => name.endsWith('.tmp~'));
    const { ino } = statSync(join(machine.folder, 'seed.orrery'));
    const command = 'snapshot export seeded seed.orrery --images --force --name seed';
    // A tar that waits holds the export in the middle.
    await machine.as(
      'nobody',
      `mkdir slow; printf '#!/bin/sh\\n: > ~/slow/started; exec cat <&3\\n' > slow/tar; chmod +x slow/tar
      PATH=~/slow:$PATH "\${ORRERY[@]}" ${command} > /dev/null 2>&1 & ${retried('[ -e slow/started ]')}; kill -9 $!; wait $! 2> /dev/null || :`,
    );
    expect([statSync(join(machine.folder, 'seed.orrery')).ino, drafts().length]).toEqual([ino, 1]);
    await machine.as('nobody', `orrery ${command}`);
    expect(drafts()).toEqual([]);
  });

  it('a full disk is named, and is left empty', async () => {
    const small = join(machine.folder, 'small');
    await machine.asRoot(`mkdir '${small}'; mount -t tmpfs -o size=4m,uid=65534,gid=65534,mode=700 tmpfs '${small}'`);
    const attempt = (command: string) => machine.as('nobody', `! orrery ${command} 2>&1; echo "left: $(ls -A small)."`);
    expect(await attempt('snapshot export seeded small/file --name seed')).toMatch(/the disk is full.*left: \.$/s);
    expect(await attempt('up --data small --from seed.orrery')).toMatch(/small is full.*left: \.$/s);
  });

  it('a restore on a full disk keeps the data, and succeeds once there is room', async () => {
    const disk = clusterOf('daemon', 'tight');
    await machine.asRoot(`truncate -s 700M '${disk}.img'; mkfs.ext4 -q -m0 -E root_owner=1:1 '${disk}.img'
      mkdir '${disk}'; mount -o loop '${disk}.img' '${disk}'; rmdir '${disk}/lost+found'`);
    await machine.as('daemon', 'orrery up tight --from seed.orrery');
    const fill = `fallocate -l $(($(df --output=avail $clusters/tight | tail -1) - 4096))K $clusters/tight/ballast`;
    expect(
      await machine.as(
        'daemon',
        `${fill}; ! orrery snapshot restore seeded --name tight 2>&1; rm $clusters/tight/ballast`,
      ),
    ).toContain('too full');
    expect(saved).toContain(await inVolume('daemon', 'tight', listFiles));
    await machine.as('daemon', 'orrery snapshot restore seeded --name tight');
    expect(await stateOf('daemon', 'tight')).toBe(saved);
    await machine.as('daemon', 'orrery down tight');
  });
});

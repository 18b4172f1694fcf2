/** @needs qemu-system-x86_64, depmod, mkfs.ext4, systemctl, rpc.nfsd, mount.nfs */
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { claim, claimed, podWith } from '../volumes/volume-objects.ts';
import { Guest, guestFolder } from './guest.ts';

/** By the host's clock, for emulation on a busy machine. */
jest.setTimeout(20 * 60_000);

const guest = new Guest();
const orrery = `node apps/orrery/bin/orrery.js --data ${guestFolder}/cluster`;
const exported = `${guestFolder}/export`;
/** The guest's own address. */
const server = '192.0.2.2';

const shell = async (script: string, input?: string) =>
  (await guest.run(`export KUBECONFIG=${guestFolder}/cluster/kubeconfig\n${script}`, input)).trim();
const eventually = (command: string) =>
  `turn=0; until ${command}; do [ $((turn += 1)) -lt 60 ] || { kubectl get events >&2; exit 1; }; sleep 1; done`;

const startServer = `mkdir -p ${exported}/part; echo seed > ${exported}/part/seed
modprobe nfsd; mount -t nfsd nfsd /proc/fs/nfsd; mkdir -p /run/rpcbind; rpcbind
exportfs -o rw,no_root_squash,no_subtree_check,fsid=1 ${server}:${exported}
rpc.mountd; rpc.nfsd --grace-time 10 --lease-time 10 2`;

const persistentVolume = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'files' },
  spec: {
    capacity: { storage: '1Gi' },
    accessModes: ['ReadWriteMany'],
    mountOptions: ['nfsvers=3', 'nolock', 'rsize=8192'],
    nfs: { server, path: exported },
  },
};

/** Runs the script once, and keeps the volume. */
const running = (script: string, mount: object = {}) => ({
  command: ['sh', '-c', `${script}; echo done; sleep 1d`],
  volumeMounts: [{ name: 'data', mountPath: '/data', ...mount }],
});
const logOf = (pod: string) => shell(`${eventually(`kubectl logs ${pod} | grep -q done`)}; kubectl logs ${pod}`);

beforeAll(async () => {
  await guest.boot();
  await shell(`{ ${startServer}; } > ${guestFolder}/nfs.log 2>&1`);
  await shell(`${orrery} up --containers runc --without recorder,dashboard,metrics-server`);
  const nfs = { server, path: exported };
  const showMount = 'grep " /data " /proc/mounts';
  const items = [
    persistentVolume,
    claim('files', { accessModes: ['ReadWriteMany'], storageClassName: '', volumeName: 'files' }),
    podWith('inline', { nfs }, {}, running(`${showMount}; echo inline > /data/inline`)),
    podWith('claimed', claimed('files'), {}, running(`${showMount}; echo claimed > /data/claimed`)),
    podWith(
      'reader',
      { nfs: { ...nfs, readOnly: true } },
      {},
      running('cat /data/seed; touch /data/new', { subPath: 'part' }),
    ),
    podWith('absent', { nfs: { server, path: '/absent' } }),
  ];
  await shell('kubectl create --validate=false -f -', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
});
afterAll(() => guest.remove());

describe("an NFS volume from the kernel's server", () => {
  it('is mounted inline, and writes reach the server', async () => {
    expect(await logOf('inline')).toMatch(new RegExp(`^${server}:${exported} /data nfs4? rw,`));
    expect(await shell(`cat ${exported}/inline`)).toBe('inline');
  });

  it("is mounted with its PersistentVolume's mountOptions", async () => {
    expect(await logOf('claimed')).toMatch(/\/data nfs rw,.*vers=3,rsize=8192,.*nolock/);
    expect(await shell(`cat ${exported}/claimed`)).toBe('claimed');
  });

  it('rejects writes with readOnly, also in a subPath', async () => {
    expect((await logOf('reader')).split('\n').sort()).toEqual([
      'done',
      'seed',
      'touch: /data/new: Read-only file system',
    ]);
  });

  it('reports a path that is not exported in an event', async () => {
    const event = await shell(
      eventually(
        'kubectl get events --field-selector involvedObject.name=absent -o jsonpath={..message} | grep mount.nfs:',
      ),
    );
    expect(event).toMatch(/mount\.nfs: .*\/absent/);
  });

  it('is unmounted with its pod or by down, and keeps its files', async () => {
    const mounts = `grep -c '^${server}:' /proc/mounts || true`;
    await shell('kubectl delete pod inline reader absent');
    await shell(eventually(`[ $(${mounts}) = 1 ]`));
    await shell(`${orrery} down`);
    expect(await shell(mounts)).toBe('0');
    expect(await shell(`cd ${exported}; cat inline claimed part/seed`)).toBe('inline\nclaimed\nseed');
  });
});

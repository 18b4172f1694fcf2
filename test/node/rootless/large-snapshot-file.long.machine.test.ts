/** @needs kubectl, slirp4netns, newuidmap, setpriv */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { claim } from './rootless-machine.ts';
import { SnapshotFileMachine, type User, volumeOf } from './snapshot-file-machine.ts';

jest.setTimeout(900_000);

const machine = new SnapshotFileMachine();
const checksum = (user: User, cluster: string) =>
  machine.as(user, `cd ${volumeOf(cluster)}; cksum large; ls many | wc -l`);

/** Runs the command, and returns the peak of its resident memory in MiB, which it reports itself. */
async function peakOf(user: User, command: string): Promise<number> {
  const probe = `data:text/javascript,process.on("exit",()=>console.log(process.resourceUsage().maxRSS))`;
  return (
    Number(await machine.as(user, `"\${ORRERY[0]}" --import '${probe}' "\${ORRERY[1]}" ${command} | tail -1`)) / 1024
  );
}

beforeAll(() => machine.start());
afterAll(() => machine.remove());

it('moves a volume of 2 GiB and 20,000 files to another user, in a fraction of that memory', async () => {
  const volumes = [{ name: 'claim', persistentVolumeClaim: { claimName: 'data' } }];
  const pod = machine.pod(
    'db',
    'exec sleep 3600',
    { volumes },
    { volumeMounts: [{ name: 'claim', mountPath: '/claim' }] },
  );
  await machine.as(
    'nobody',
    `orrery up seed --containers runc --bus memory --control-api on
    on seed apply --validate=false -f - <<< '${JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [claim('data'), pod] })}'
    on seed wait --for=condition=Ready --timeout=90s pod/db
    cd ${volumeOf('seed')}; head -c 2G /dev/urandom > large; mkdir many; (cd many; seq 20000 | split -l1 -a5)
    orrery snapshot save seeded --volumes --name seed`,
  );

  const exporting = await peakOf('nobody', 'snapshot export seeded seed.orrery --images --name seed');
  await machine.handOver('seed.orrery', 'nobody', 'daemon');
  const importing = await peakOf('daemon', 'up copy --from seed.orrery');

  expect(await checksum('daemon', 'copy')).toBe(await checksum('nobody', 'seed'));
  expect(Math.max(exporting, importing)).toBeLessThan(400);
});

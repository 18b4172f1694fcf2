/** @needs dockerd, docker, podman, rootlesskit, newuidmap, setpriv, socat, tini, pg_ctlcluster, npm */
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { share } from '../../../tools/test/variations.ts';
import { suiteTimeoutMs } from '../../seeded/shop-project.ts';
import { driverImage } from '../docker-engine.ts';
import { importArguments } from '../driver-image.ts';
import { engines } from './engine-table.ts';
import { Laptop } from './laptop.ts';

jest.setTimeout(suiteTimeoutMs);

const variables = ['ORRERY_DRIVER=docker', `ORRERY_DRIVER_IMAGE=${driverImage}`];
const flags = ['--driver=docker', `--driver-image=${driverImage}`];

describe.each(share(engines, 1))('$name [ordered]', (engine) => {
  const laptop = new Laptop(engine, variables);
  const { described, refusal } = engine;

  beforeAll(() => laptop.start());
  afterAll(() => laptop.remove());

  it('is described by doctor', async () => {
    expect(await laptop.shell('orrery doctor')).toMatch(refusal ?? (described as RegExp));
  });

  if (refusal) {
    it('is refused by up and by the probe, with the reason and the cure', async () => {
      const stderr = expect.stringMatching(refusal);
      expect(await laptop.run(['orrery', 'up', 'dev', '--containers=runc', ...flags])).toMatchObject({
        exitCode: 1,
        stderr,
      });
      expect(await laptop.run(['orrery', 'doctor', '--probe', ...flags])).toMatchObject({
        exitCode: 1,
        stdout: stderr,
      });
      expect(await laptop.onEngine()).toBe('');
    });

    if (engine.name.includes('Docker'))
      it('runs simulated pods, with the same reason as a warning, where no real ones are asked for', async () => {
        await laptop.shell('docker import "$@"', ...(await importArguments()), driverImage);
        const { stdout, stderr } = await laptop.run(['orrery', 'up', 'dev', ...flags]);
        expect([stdout, stderr]).toEqual([expect.stringContaining('simulated'), expect.stringMatching(refusal)]);
        await laptop.shell('orrery down dev --remove');
      });

    it('is refused in the seeded Jest suite', async () => {
      await expect(laptop.shop.jest(1)).rejects.toThrow(refusal);
    });
    return;
  }

  it('passes the probe, which leaves nothing', async () => {
    await laptop.shell('docker import "$@"', ...(await importArguments()), driverImage);
    const { stdout, exitCode } = await laptop.run(['orrery', 'doctor', '--probe', ...flags], '', suiteTimeoutMs);
    expect([stdout, exitCode]).toEqual([expect.stringMatching(/ok +service:.*This engine runs real pods/s), 0]);
    expect(await laptop.onEngine()).toBe('');
  });

  it("builds the seeded example's Dockerfile with each of its builders [long]", async () => {
    const built = await laptop.shell(
      `PATH=$PATH:/usr/bin; mkdir -p base/bin; cp /bin/busybox base/bin; for name in chmod sh stat; do ln -s busybox base/bin/$name; done
      tar -cf base.tar -C base bin; chmod 644 shop/image/orders
      for image in $(grep -o 'docker.io/[^ ]*' shop/image/Dockerfile); do docker import --change 'ENV PATH=/bin' base.tar $image >&2; done
      for kit in 0 1; do
        DOCKER_BUILDKIT=$kit docker build --no-cache --tag shop:$kit shop/image >&2
        docker run --rm shop:$kit stat -c %a /shop/cgi-bin/orders
      done`,
    );
    expect(built).toBe('755\n755');
  });

  it("keeps the data of an ephemeral cluster's lasting fork through a restart [long]", async () => {
    const kept = await laptop.shell(
      `orrery up brief --ephemeral --detach --owner $$ --bus memory "$@" >&2; clusters=~/.local/state/orrery
      kubectl --kubeconfig $clusters/brief/kubeconfig create configmap kept >&2
      { orrery fork lasting --name brief; orrery down brief; orrery down lasting; orrery up lasting; } >&2
      kubectl --kubeconfig $clusters/lasting/kubeconfig get configmap kept -o name; orrery down lasting --remove >&2`,
      ...flags,
    );
    expect([kept, await laptop.onEngine()]).toEqual(['configmap/kept', '']);
  });

  it('passes the seeded Jest suite, which leaves nothing [long]', async () => {
    expect(await laptop.shop.jest(1)).toMatch(/Tests: +3 passed, 3 total/);
    expect([await laptop.onEngine(), await laptop.shop.leftovers()]).toEqual(['', []]);
  });
});

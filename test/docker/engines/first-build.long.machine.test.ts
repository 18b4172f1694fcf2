/** @needs dockerd, docker, podman, setpriv, mmdebstrap, pg_ctlcluster, npm */
import { expect, it, jest } from '@jest/globals';
import { loadBaseImages, serveDebianPackages } from '../base-images.ts';
import { engines } from './engine-table.ts';
import { Laptop } from './laptop.ts';

const timeoutMs = 15 * 60_000;
jest.setTimeout(timeoutMs);

// `dockerfile.long` has the first engine.
it.each(engines.slice(1).filter(({ refusal }) => !refusal))(
  "$name builds the driver's image, with which the probe passes",
  async (engine) => {
    const laptop = new Laptop(engine);
    const asRoot = (script: string, ...args: string[]) => laptop.asRoot(`PATH=~/bin:$PATH; ${script}`, ...args);
    try {
      await laptop.start();
      await loadBaseImages(asRoot);
      await serveDebianPackages(asRoot);
      expect(await laptop.run(['orrery', 'doctor', '--probe', '--driver=docker'], '', timeoutMs)).toMatchObject({
        stdout: expect.stringContaining('This engine runs real pods.'),
        stderr: expect.stringContaining("installing Debian's packages"),
      });
    } finally {
      await laptop.remove();
    }
  },
);

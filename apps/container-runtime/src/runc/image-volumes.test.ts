import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { Mount } from '@orrery/proto/cri';
import { systemProcesses } from '@orrery/runtime';
import type { ImageConfig } from '../images/image-manifest.ts';
import { createImageVolumes } from './image-volumes.driver.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-volumes-'));
afterAll(() => rmSync(folder, { recursive: true }));

it("leaves out an image's VOLUME that would hide the files of a PVC mounted above it", async () => {
  for (const path of ['root', 'pvc/data', 'pvc/empty']) mkdirSync(join(folder, path), { recursive: true });
  writeFileSync(join(folder, 'pvc/data/table'), 'rows');
  const Volumes = { '/db/data': {}, '/db/empty': {}, '/db/new': {} };
  const mounts = await createImageVolumes(systemProcesses, {
    image: { config: { Volumes } } as unknown as ImageConfig,
    root: join(folder, 'root'),
    folder: join(folder, 'volumes'),
    taken: [Mount.fromPartial({ containerPath: '/db', hostPath: join(folder, 'pvc') })],
  });
  expect(mounts.map(({ containerPath }) => containerPath)).toEqual(['/db/empty', '/db/new']);
});

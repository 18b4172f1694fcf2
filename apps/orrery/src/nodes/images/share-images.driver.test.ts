import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { clusterLayout } from '@orrery/cluster/basics';
import { buildImage, LoadedImages, storeArchive } from '@orrery/container-runtime';
import { connectToSocket } from '@orrery/runtime';
import { serveAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { OtherHost } from '../../channels/hosts/other-host.driver.ts';
import { ImageLedger } from './image-ledger.driver.ts';
import { ImageReceiver } from './image-receiver.ts';
import { sendChanges } from './share-images.ts';

const reference = 'docker.io/library/app:1';
const directory = mkdtempSync(join(tmpdir(), 'orrery-'));
afterAll(() => rmSync(directory, { recursive: true }));

class ImageHost {
  readonly root = mkdtempSync(join(directory, 'h'));
  readonly images = new LoadedImages(join(this.root, 'images'));
  readonly ledger = new ImageLedger(this.root);

  load(content: string): Promise<void> {
    return storeArchive(buildImage({ reference, files: { '/a': { content } } }), reference, join(this.root, 'images'));
  }

  async sendTo({ root }: ImageHost): Promise<void> {
    const { adminSocket } = clusterLayout(root);
    mkdirSync(join(root, 'run'), { recursive: true });
    const receiver = new ImageReceiver(root, async () => undefined);
    const server = await serveAdmin(adminSocket, (path, body) => {
      const [, , change] = path.split('/').map(decodeURIComponent);
      return change ? receiver.receive(JSON.parse(change), body) : receiver.state();
    });
    const host = new OtherHost({ node: 'other', address: '127.0.0.1', isServer: true }, async () =>
      connectToSocket(adminSocket),
    );
    const changes = [...(await this.ledger.changes()).values()];
    expect(await sendChanges(this.root, host, changes).finally(server.stop)).toEqual([]);
  }
}

it('a later load replaces an earlier one, whichever host sends first', async () => {
  const [early, late] = [new ImageHost(), new ImageHost()];
  await early.load('old');
  await early.sendTo(late);
  expect(await late.images.list()).toEqual(await early.images.list());
  await late.load('new');
  await late.ledger.note(reference, false);
  const wanted = await late.images.list();

  await early.sendTo(late);
  await late.sendTo(early);

  expect([await early.images.list(), await late.images.list()]).toEqual([wanted, wanted]);
});

it('a server that missed a removal does not bring the image back, even to a new host', async () => {
  const [away, remover, joined] = [new ImageHost(), new ImageHost(), new ImageHost()];
  await away.load('old');
  await away.sendTo(remover);
  await remover.ledger.note(reference, true);
  await remover.images.remove(reference);
  await remover.sendTo(joined);

  await away.sendTo(remover);
  await away.sendTo(joined);
  await joined.sendTo(away);

  for (const { images } of [away, remover, joined]) expect(await images.list()).toEqual([]);
});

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
  architecture: string = process.arch;

  load(content: string): Promise<void> {
    return storeArchive(buildImage({ reference, files: { '/a': { content } } }), reference, join(this.root, 'images'));
  }

  async sendTo(other: ImageHost): Promise<void> {
    expect(await this.failuresOfSending(other)).toEqual([]);
  }

  async failuresOfSending(
    { root, architecture }: ImageHost,
    onOwnBuild?: (problem: string) => void,
  ): Promise<string[]> {
    const { adminSocket } = clusterLayout(root);
    mkdirSync(join(root, 'run'), { recursive: true });
    const receiver = new ImageReceiver(root, async () => undefined);
    const server = await serveAdmin(adminSocket, (path, body) => {
      const [, , change] = path.split('/').map(decodeURIComponent);
      return change
        ? receiver.receive(JSON.parse(change), body)
        : receiver.state().then((state) => ({ ...state, architecture }));
    });
    const host = new OtherHost({ node: 'other', address: '127.0.0.1', isServer: true }, async () =>
      connectToSocket(adminSocket),
    );
    const changes = [...(await this.ledger.changes()).values()];
    return sendChanges(this.root, host, changes, onOwnBuild).finally(server.stop);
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

it('a host of another architecture is a failure, until it has loaded that name itself', async () => {
  const [server, other, warnings] = [new ImageHost(), new ImageHost(), [] as string[]];
  other.architecture = 's390x';
  const send = () => server.failuresOfSending(other, (problem) => warnings.push(problem));
  await server.load('ours');
  expect(await send()).toEqual([expect.stringMatching(/is not present on other: .* load the image there/)]);
  await other.load('theirs');
  await other.ledger.write({ reference, at: 1, isRemoved: false });
  await server.ledger.write({ reference, at: Date.now() + 60_000, isRemoved: false });
  expect([await send(), warnings]).toEqual([[], [expect.stringContaining('other keeps its own')]]);
});

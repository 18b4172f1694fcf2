import { afterAll, expect, it } from '@jest/globals';
import { Deployment } from '@orrery/api/objects';
import { diagnoseCluster } from '@orrery/diagnosis';
import { type DiskFile, MemoryDisk } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';

/** Lists the reads of a recording's segments. Each block is one read. */
class ObservedDisk extends MemoryDisk {
  readonly reads: string[] = [];

  override async open(path: string): Promise<DiskFile> {
    const file = await super.open(path);
    const read = file.read.bind(file);
    file.read = (offset, length) => {
      if (path.endsWith('.segment')) this.reads.push(`${path} at ${offset}`);
      return read(offset, length);
    };
    return file;
  }
}

let cluster: TestCluster;

afterAll(() => cluster?.close());

it('reads each block of the recording once for a diagnosis with origins', async () => {
  const disk = new ObservedDisk();
  cluster = await startCluster({ recorder: true, disks: new Map([['recorder-1', disk]]) });
  for (const name of ['cart', 'web']) {
    const labels = { app: name };
    const template = { metadata: { labels }, spec: { containers: [{ name, image: `does-not-exist:${name}` }] } };
    const spec = { selector: { matchLabels: labels }, template };
    await cluster.api.create(Deployment, { metadata: { namespace: 'default', name }, spec });
    // The recorder writes a block every ten seconds.
    await cluster.time.advance('21s');
  }
  const history = await cluster.recording();
  disk.reads.length = 0;

  const problems = await (await diagnoseCluster({ history })).problems();

  expect(problems.map(({ diagnosis }) => diagnosis.origin?.object?.name).sort()).toEqual(['cart', 'web']);
  expect(disk.reads.length).toBeGreaterThanOrEqual(3);
  expect(disk.reads).toEqual([...new Set(disk.reads)]);
});

import { describe, expect, it } from '@jest/globals';
import { MemoryDisk, MemoryLogger, SystemClock } from '@orrery/runtime';
import { ManifestFolder } from './manifest-folder.ts';

const manifest = `apiVersion: v1
kind: Pod
metadata: {name: beacon, annotations: {greeting: grüß dich}}
spec:
  containers: [{name: beacon, image: beacon, stdin: yes}]
`;

async function read(bytes: Uint8Array) {
  const disk = new MemoryDisk();
  const logger = new MemoryLogger();
  await disk.writeFile('beacon.yaml', bytes);
  const folder = new ManifestFolder(disk, 'node-1', { clock: new SystemClock(), logger });
  await folder.read();
  return { pods: await folder.read(), log: logger.lines.map(({ message }) => message) };
}

describe('a static pod file', () => {
  const beacon = {
    metadata: { name: 'beacon-node-1', annotations: { greeting: 'grüß dich' } },
    spec: { containers: [{ stdin: true }] },
  };

  it.each([
    ['UTF-8', Buffer.from(manifest)],
    ['UTF-16 with CRLF', Buffer.from(`\uFEFF${manifest.replaceAll('\n', '\r\n')}`, 'utf16le')],
    ['UTF-8 between document markers', Buffer.from(`---\n${manifest}---\n`)],
  ])('is read as %s', async (_form, bytes) => {
    expect(await read(bytes)).toMatchObject({ pods: [beacon], log: [] });
  });

  it.each([manifest, 'broken: ['])('gives its first pod, and one warning about further documents', async (second) => {
    expect(await read(Buffer.from(`${manifest}---\n${second}`))).toMatchObject({
      pods: [beacon],
      log: ['only the first document of a static pod file counts'],
    });
  });

  it('is rejected once where it is no Unicode', async () => {
    expect(await read(Buffer.from(manifest, 'latin1'))).toEqual({ pods: [], log: ['static pod not read'] });
  });
});

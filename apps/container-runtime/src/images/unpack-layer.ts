/**
 * Unpacks a layer, in a process of its own: thousands of small files would keep the service from everything else. Arguments: the layer's blob,
 * the folder and, if that is an overlay, its upper directory.
 * Prints the digest of the uncompressed archive, which the image's configuration calls the diff ID; as errors, what could not be
 * carried over.
 */
import { createHash } from 'node:crypto';
import { syncTree } from '../files/sync-tree.driver.ts';
import { unpackLayer } from './layer-unpack.driver.ts';
import { uncompressed } from './uncompressed.driver.ts';

const [blob = '', root = '', upper = root] = process.argv.slice(2);
// For the folders that a layer only implies.
process.umask(0o022);
const hash = createHash('sha256');

async function* hashed(): AsyncGenerator<Uint8Array> {
  for await (const chunk of uncompressed(blob)) {
    hash.update(chunk);
    yield chunk;
  }
}

try {
  const problems = await unpackLayer(hashed(), root);
  await syncTree(upper).catch((error: Error) => problems.push(`not synced to disk: ${error.message}`));
  process.stderr.write(problems.join('\n'));
  process.stdout.write(`sha256:${hash.digest('hex')}`);
} catch (error) {
  // Not `errorMessage`: loading `@orrery/runtime` would slow the start of this process, once per layer.
  process.stderr.write(error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
}

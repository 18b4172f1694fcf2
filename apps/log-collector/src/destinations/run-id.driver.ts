import { decodeText, type Host, systemIds } from '@orrery/runtime';

const path = 'run-id';

/** Tells this cluster from other runs of its seed, so it is not from the host's IDs. It stays the same when the collector restarts. */
export async function runIdOf({ disk, logger }: Pick<Host, 'disk' | 'logger'>): Promise<string> {
  const known = decodeText((await disk.readFile(path)) ?? new Uint8Array());
  if (/^[0-9a-f]{12}$/.test(known)) return known;
  const id = systemIds.uuid().slice(-12);
  await disk.writeFile(path, Buffer.from(id)).catch((error: unknown) => logger.warn('run ID not saved', { error }));
  return id;
}

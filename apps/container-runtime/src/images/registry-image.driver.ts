import type { IncomingMessage } from 'node:http';
import { CriError } from '@orrery/cri';
import type { FoundImage } from './image-source.ts';
import { resumed } from './registry-download.driver.ts';
import { causeOf, type RegistryHttp, readDocument, statusText } from './registry-http.driver.ts';
import { acceptManifests, type Repository, type Resolved } from './registry-repository.driver.ts';

type Headers = Record<string, string>;

/** Where the parts of an image may be. */
interface Places {
  readonly http: RegistryHttp;
  /** The one that has resolved the reference. */
  readonly first: Repository;
  /** The mirrors and the registry. */
  all(): Promise<Repository[]>;
}

interface Part {
  readonly path: string;
  readonly headers: Headers;
  readonly size?: number | undefined;
  readonly urls?: readonly string[] | undefined;
}

/** Each part comes from the first place that has it, as in containerd: a mirror may be only partly filled. */
export function registryImage(resolved: Resolved, places: Places): FoundImage {
  return {
    ...resolved,
    manifest: (digest) => readDocument(download({ path: `manifests/${digest}`, headers: acceptManifests }, places)),
    blob: (digest, size, urls) => download({ path: `blobs/${digest}`, headers: { accept: '*/*' }, size, urls }, places),
    fromRegistry: true,
  };
}

async function* download(part: Part, places: Places): AsyncGenerator<Uint8Array> {
  const open = async (offset: number) => {
    const headers = { ...part.headers, ...(offset > 0 && { range: `bytes=${offset}-` }) };
    const failures: unknown[] = [];
    for await (const request of requestsFor({ ...part, headers }, places)) {
      const response = await request().catch((error: unknown) => void failures.push(error));
      if (response) return response;
    }
    throw failures[0];
  };
  try {
    yield* resumed({ open, backOff: (attempt) => places.http.backOff(attempt), size: part.size });
  } catch (cause) {
    throw new CriError('unknown', `failed to copy ${part.path.split('/').at(-1)}: ${causeOf(cause)}`, { cause });
  }
}

async function* requestsFor(
  { path, headers, urls }: Part,
  { http, first, all }: Places,
): AsyncGenerator<() => Promise<IncomingMessage>> {
  for (const url of urls ?? []) if (/^https?:/.test(url)) yield () => foreignLayer(http, url, headers);
  yield () => first.get(path, headers);
  for (const other of await all()) if (other !== first) yield () => other.get(path, headers);
}

/** Without the credentials of the pull. */
async function foreignLayer(http: RegistryHttp, url: string, headers: Headers): Promise<IncomingMessage> {
  const response = await http.send(new URL(url), { headers });
  if (response.statusCode === 200 || response.statusCode === 206) return response;
  throw new Error(`unexpected status from GET request to ${url}: ${await statusText(response)}`);
}

import { Readable } from 'node:stream';
import { constants, crc32, createGzip, gzipSync } from 'node:zlib';
import { type ApiResponse, bodyChunks, bodyLength } from './api-response.ts';

/** Smaller answers are not worth it: upstream's threshold. */
const compressedBytesMin = 128 * 1024;
/** Upstream's choice: speed. */
const level = 1;

/** The answer in gzip, where the client takes that and the answer is large. Most streams (watches, logs) stay as they are. */
export function compressed(response: ApiResponse, acceptEncoding: string | undefined): ApiResponse {
  const length = bodyLength(response.body);
  const isWorthIt = length === undefined ? response.isCompressibleStream : length > compressedBytesMin;
  if (!isWorthIt || !acceptsGzip(acceptEncoding)) return response;
  return {
    ...response,
    body: length === undefined ? gzipMembers(response) : gzipped(response),
    headers: { ...response.headers, 'content-encoding': 'gzip', vary: 'Accept-Encoding' },
  };
}

function acceptsGzip(acceptEncoding = ''): boolean {
  return acceptEncoding.split(',').some((clause) => /^gzip(;q=(?!0(\.0+)?$).*)?$/.test(clause.replace(/\s/g, '')));
}

async function* gzipped({ body }: ApiResponse): AsyncIterable<Uint8Array> {
  const source = Readable.from(bodyChunks(body));
  const gzip = createGzip({ level });
  source.once('error', (error) => gzip.destroy(error));
  try {
    yield* source.pipe(gzip) as AsyncIterable<Uint8Array>;
  } finally {
    source.destroy();
    gzip.destroy();
  }
}

/** A whole gzip member for each chunk, as upstream: no event waits in a buffer, and an idle watch holds no compressor. */
async function* gzipMembers({ body }: ApiResponse): AsyncIterable<Uint8Array> {
  for await (const chunk of bodyChunks(body)) yield gzipMember(chunk);
}

/** An empty, final deflate block. */
const finalBlock = Buffer.of(0x01, 0x00, 0x00, 0xff, 0xff);

/** The data is flushed before the final block: Go's reader holds back that block's data until the next member begins. */
function gzipMember(chunk: Uint8Array): Uint8Array {
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(crc32(chunk), 0);
  trailer.writeUInt32LE(chunk.length, 4);
  return Buffer.concat([gzipSync(chunk, { level, finishFlush: constants.Z_SYNC_FLUSH }), finalBlock, trailer]);
}

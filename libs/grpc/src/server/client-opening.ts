/** What an HTTP/2 client sends first (RFC 9113, 3.4). */
const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const frameHeadBytes = 9;
const frameType = { headers: 1, settings: 4, windowUpdate: 8 };
const flag = { acknowledge: 0x1, padded: 0x8, priority: 0x20 };
const emptySettings = Buffer.of(0, 0, 0, frameType.settings, 0, 0, 0, 0, 0);
/** Go's gRPC sends this, and then waits for the server's settings. */
const goOpening = Buffer.concat([preface, emptySettings]);
const heldBytesMax = 1024 * 1024;

/** The server for a connection, and the bytes that it reads first. */
export interface Handover {
  readonly protocol: 'http1' | 'http2';
  readonly bytes: Buffer;
}

/**
 * Reads the first bytes of a connection, which show its protocol.
 *
 * For `endpoint status`, `hashkv` and `defrag`, etcd 3.4's Go client opens a connection whose `:authority` is a URL.
 * etcd accepts that; `node:http2` resets the stream, and has no option against it. So a connection that opens as Go's do
 * is held until its first request, whose authority is overwritten.
 */
export class ClientOpening {
  private bytes: Buffer = Buffer.alloc(0);
  private isHeld = false;

  constructor(private readonly socket: { write(bytes: Buffer): void; destroy(): void }) {}

  /** `undefined` while more bytes are needed. */
  read(chunk: Buffer): Handover | undefined {
    const bytes = Buffer.concat([this.bytes, chunk]);
    this.bytes = bytes;
    if (this.isHeld) return this.withFirstRequest();
    const seen = Math.min(bytes.length, preface.length);
    if (!bytes.subarray(0, seen).equals(preface.subarray(0, seen))) return { protocol: 'http1', bytes };
    if (bytes.length < goOpening.length) return undefined;
    if (!bytes.equals(goOpening)) return { protocol: 'http2', bytes };
    this.isHeld = true;
    this.socket.write(emptySettings);
    return undefined;
  }

  /** Leaves out the acknowledgement of our settings, which Node has not sent. */
  private withFirstRequest(): Handover | undefined {
    const { bytes } = this;
    const frames = [...wholeFrames(bytes, goOpening.length)];
    const acknowledgement = frames.find(({ type, flags }) => type === frameType.settings && flags & flag.acknowledge);
    const first = frames.find(({ type }) => type !== frameType.settings && type !== frameType.windowUpdate);
    if (acknowledgement === undefined || first === undefined) {
      if (bytes.length > heldBytesMax) this.socket.destroy();
      return undefined;
    }
    if (first.type === frameType.headers && !(first.flags & (flag.padded | flag.priority))) {
      overwriteAuthority(bytes.subarray(first.start + frameHeadBytes, first.end));
    }
    const kept = [bytes.subarray(0, acknowledgement.start), bytes.subarray(acknowledgement.end)];
    return { protocol: 'http2', bytes: Buffer.concat(kept) };
  }
}

function* wholeFrames(bytes: Buffer, from: number) {
  for (let start = from; start + frameHeadBytes <= bytes.length; ) {
    const end = start + frameHeadBytes + bytes.readUIntBE(start, 3);
    if (end > bytes.length) return;
    yield { type: bytes.readUInt8(start + 3), flags: bytes.readUInt8(start + 4), start, end };
    start = end;
  }
}

/** First bytes of HPACK's fields (RFC 7541, 6), as Go writes its pseudo-headers. */
const field = { post: 0x83, http: 0x86, https: 0x87, authority: 0x41, path: 0x45 };
/** The bits of a value's first byte that hold its length; if all are set, more bytes follow. */
const lengthMask = 0x7f;

/** The new value is no longer than the old, so the server's HPACK table keeps every entry that the client's has. */
function overwriteAuthority(block: Buffer): void {
  let at = 0;
  while (block[at] === field.post || block[at] === field.http || block[at] === field.https) at++;
  const valueBytes = (): number => (block[at + 1] ?? lengthMask) & lengthMask;
  if (block[at] !== field.path || valueBytes() === lengthMask) return;
  at += 2 + valueBytes();
  const length = valueBytes();
  if (block[at] !== field.authority || length === lengthMask) return;
  block[at + 1] = length;
  block.subarray(at + 2, at + 2 + length).fill('x');
}

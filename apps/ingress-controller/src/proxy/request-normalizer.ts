/** `METHOD TARGET HTTP/1.x`, with methods as nginx accepts them. */
const requestLine = /^([A-Z][A-Z_-]*) ([!-~\x80-\xff]+) (HTTP\/1\.[01])$/;
const requestLineStart = /^[A-Z\r]/;
const framingHeader = /^(content-length|transfer-encoding|upgrade):(.*)$/is;
const chunkSize = /^([0-9a-f]{1,12})(;.*)?$/i;
const lineFeed = 0x0a;

export interface NormalizerOptions {
  /** Those that the parser knows. */
  readonly methods: ReadonlySet<string>;
  /** The name of the header that carries `METHOD TARGET` past the parser. Clients must not know it. */
  readonly carrier: string;
  readonly lineBytesMax: number;
}

/** What the next line is. `opaque`: the rest of the connection passes unchanged. */
type Expected = 'requestLine' | 'header' | 'chunkSize' | 'chunkEnd' | 'trailer' | 'opaque';

/**
 * Rewrites the HTTP/1 requests of one connection that usual proxies accept and Node's parser does not: unknown methods, targets that are not ASCII,
 * and heads whose lines end with LF alone. It follows bodies only to leave them alone. It rejects nothing: at anything irregular it stops
 * rewriting, and the strict parser behind it decides.
 */
export class RequestNormalizer {
  private expected: Expected = 'requestLine';
  /** Of body data that comes before the next line. */
  private dataBytes = 0;
  /** The start of a line whose end has not arrived, a character for each byte. */
  private partial = '';
  /** The current head's headers that say what follows it. */
  private readonly framing = new Map<string, string>();

  constructor(private readonly options: NormalizerOptions) {}

  /** The bytes for the parser; possibly none yet. */
  feed(bytes: Buffer): Buffer {
    if (this.expected === 'opaque') return bytes;
    const parts: Buffer[] = [];
    let text = '';
    for (let at = 0; at < bytes.length;) {
      const data = this.takeData(bytes.length - at);
      if (data > 0) {
        if (text !== '') parts.push(Buffer.from(text, 'latin1'));
        parts.push(bytes.subarray(at, at + data));
        text = '';
        at += data;
      } else {
        const end = bytes.indexOf(lineFeed, at) + 1 || bytes.length;
        text += this.takeText(bytes.toString('latin1', at, end));
        at = end;
      }
    }
    if (text !== '') parts.push(Buffer.from(text, 'latin1'));
    return (parts.length === 1 && parts[0]) || Buffer.concat(parts);
  }

  /** How many of the `available` bytes pass unread. */
  private takeData(available: number): number {
    if (this.expected === 'opaque') return available;
    const taken = Math.min(available, this.dataBytes);
    this.dataBytes -= taken;
    return taken;
  }

  /** `piece` reaches to the end of a line at most. */
  private takeText(piece: string): string {
    const text = this.partial + piece;
    const isGarbage = this.expected === 'requestLine' && this.partial === '' && !requestLineStart.test(piece);
    this.partial = '';
    if (piece.endsWith('\n')) return this.takeLine(text);
    if (isGarbage || text.length > this.options.lineBytesMax) return this.giveUp(text);
    this.partial = text;
    return '';
  }

  private takeLine(whole: string): string {
    const line = whole.slice(0, whole.endsWith('\r\n') ? -2 : -1);
    if (this.expected === 'requestLine') return line === '' ? whole : (this.beginHead(line) ?? this.giveUp(whole));
    if (this.expected !== 'header') {
      this.expected = this.afterChunkLine(line);
      return whole;
    }
    const [, name, value = ''] = framingHeader.exec(line) ?? [];
    if (name && this.framing.has(name.toLowerCase())) return this.giveUp(whole);
    if (name) this.framing.set(name.toLowerCase(), value.trim().toLowerCase());
    if (line === '') this.expected = this.afterHead();
    return `${line}\r\n`;
  }

  private beginHead(line: string): string | undefined {
    const [, method, target = '', version] = requestLine.exec(line) ?? [];
    if (method === undefined) return undefined;
    this.expected = 'header';
    this.framing.clear();
    const isKnown = this.options.methods.has(method);
    if (isKnown && !/[\x80-\xff]/.test(target)) return `${line}\r\n`;
    // A known method stays: the response to HEAD has no body.
    return `${isKnown ? method : 'POST'} / ${version}\r\n${this.options.carrier}: ${method} ${target}\r\n`;
  }

  private afterHead(): Expected {
    const { framing } = this;
    if (framing.has('upgrade') && framing.get('upgrade') !== 'h2c') return 'opaque';
    if (framing.has('transfer-encoding'))
      return framing.get('transfer-encoding') === 'chunked' ? 'chunkSize' : 'opaque';
    const length = framing.get('content-length') ?? '0';
    if (!/^\d{1,15}$/.test(length)) return 'opaque';
    this.dataBytes = Number(length);
    return 'requestLine';
  }

  private afterChunkLine(line: string): Expected {
    if (this.expected === 'trailer') return line === '' ? 'requestLine' : 'trailer';
    if (this.expected === 'chunkEnd') return line === '' ? 'chunkSize' : 'opaque';
    const size = chunkSize.exec(line)?.[1];
    if (size === undefined) return 'opaque';
    this.dataBytes = Number.parseInt(size, 16);
    return this.dataBytes > 0 ? 'chunkEnd' : 'trailer';
  }

  private giveUp(text: string): string {
    this.expected = 'opaque';
    return text;
  }
}

import type { ApiObject, ObjectList } from '@orrery/api/objects';
import type { JsonParser } from './api-answer.ts';

/** The characters that give JSON its structure. */
const quote = 0x22;
const openBracket = 0x5b;
const backslash = 0x5c;
const closeBracket = 0x5d;
const openBrace = 0x7b;
const closeBrace = 0x7d;

/** Depth within the array of the items: the list's brace and the array's bracket are open. */
const itemsDepth = 2;

/**
 * Reads the JSON of an object list while it comes: beside the objects, memory holds one piece of the text and the object that was cut off at its end.
 * Takes the text of any API server, in any layout.
 */
export class ObjectListReader<T extends ApiObject> {
  private readonly items: T[] = [];
  /** What stands around the items, a character for each byte. */
  private frame = '';
  /** Bytes of the item that has begun. */
  private begun: Uint8Array[] = [];
  private isInItems = false;
  private depth = 0;
  private isInString = false;
  /** The last byte was a backslash within a string: the next one has no meaning. */
  private isEscaped = false;
  /** The pieces of a list that is still short. */
  private readonly unread: Uint8Array[] = [];
  private bytes = 0;

  /** A list of up to `wholeBytesMax` is parsed at once, which is much quicker than finding its items first. */
  constructor(
    private readonly wholeBytesMax = 256 * 1024,
    private readonly parseJson: JsonParser = JSON.parse,
  ) {}

  take(piece: Uint8Array): void {
    this.bytes += piece.length;
    this.unread.push(piece);
    if (this.bytes <= this.wholeBytesMax) return;
    for (const { buffer, byteOffset, byteLength } of this.unread.splice(0)) {
      const text = Buffer.from(buffer, byteOffset, byteLength);
      for (let from = 0; from < text.length;)
        from = this.isInItems ? this.takeItems(text, from) : this.takeFrame(text, from);
    }
  }

  /** The whole list. Throws `SyntaxError` where the text was none, or not whole. */
  end(): ObjectList<T> {
    if (this.unread.length > 0) {
      const list = this.parseJson(Buffer.concat(this.unread).toString()) as ObjectList<T>;
      return { ...list, items: list.items ?? [] };
    }
    const frame = Buffer.from(this.frame, 'latin1').toString('utf8');
    return { ...(JSON.parse(frame) as ObjectList<T>), items: this.items };
  }

  /** Reads up to the first item, or to the end of the piece. Returns the position behind what it has read. */
  private takeFrame(text: Buffer, start: number): number {
    for (let at = this.nextBracket(text, start); at < text.length; at = this.nextBracket(text, at + 1)) {
      if (text[at] !== openBracket || this.depth !== itemsDepth) continue;
      const before = this.frame + text.toString('latin1', start, at);
      if (!/"items"\s*:\s*$/.test(before.slice(-100))) continue;
      this.frame = `${before}[`;
      this.isInItems = true;
      return at + 1;
    }
    this.frame += text.toString('latin1', start);
    return text.length;
  }

  /** Reads the items that end in this piece, all at once. */
  private takeItems(text: Buffer, start: number): number {
    let end = start;
    for (let at = this.nextBracket(text, start); at < text.length; at = this.nextBracket(text, at + 1)) {
      if (this.depth === itemsDepth) end = at + 1;
      if (this.depth >= itemsDepth) continue;
      this.parse(text.subarray(start, end));
      this.begun = [];
      this.isInItems = false;
      this.frame += ']';
      return at + 1;
    }
    if (end > start) this.parse(text.subarray(start, end));
    this.begun.push(text.subarray(end));
    return text.length;
  }

  private parse(ended: Buffer): void {
    const text = Buffer.concat([...this.begun, ended]).toString('utf8');
    this.begun = [];
    for (const item of this.parseJson(`[${text.replace(/^\s*,/, '')}]`) as T[]) this.items.push(item);
  }

  /** Position of the next bracket or brace that is not in a string, from `start` on; `depth` is then what it is behind it. */
  private nextBracket(text: Buffer, start: number): number {
    for (let at = start; at < text.length; at += 1) {
      if (this.isInString) {
        at = this.endOfString(text, at);
        continue;
      }
      switch (text[at]) {
        case quote:
          this.isInString = true;
          break;
        case openBracket:
        case openBrace:
          this.depth += 1;
          return at;
        case closeBracket:
        case closeBrace:
          this.depth -= 1;
          return at;
        default:
      }
    }
    return text.length;
  }

  /** Position of the quote that ends the string, or the end of the piece. */
  private endOfString(text: Buffer, start: number): number {
    let isEscaped = this.isEscaped;
    for (let at = start; at < text.length; at += 1) {
      const byte = text[at];
      if (isEscaped) isEscaped = false;
      else if (byte === backslash) isEscaped = true;
      else if (byte === quote) {
        this.isInString = false;
        this.isEscaped = false;
        return at;
      }
    }
    this.isEscaped = isEscaped;
    return text.length;
  }
}

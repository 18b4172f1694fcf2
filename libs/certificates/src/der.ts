/** The tags of ASN.1 that certificates use. */
export const Tag = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  null: 0x05,
  objectIdentifier: 0x06,
  utf8String: 0x0c,
  printableString: 0x13,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
  /** `[n] IMPLICIT` of a primitive type is this plus n. */
  implicit: 0x80,
  /** `[n] EXPLICIT` is this plus n. */
  explicit: 0xa0,
} as const;

/** One element in DER (X.690). */
export function element(tag: number, ...contents: readonly Uint8Array[]): Buffer {
  const length = contents.reduce((sum, part) => sum + part.length, 0);
  const digits = digitsOf(length, 256);
  const head = length < 0x80 ? [tag, length] : [tag, 0x80 + digits.length, ...digits];
  return Buffer.concat([Uint8Array.from(head), ...contents]);
}

export function sequence(...members: readonly Uint8Array[]): Buffer {
  return element(Tag.sequence, ...members);
}

export function objectIdentifier(text: string): Buffer {
  const [first = 0, second = 0, ...rest] = text.split('.').map(Number);
  const bytes = [first * 40 + second, ...rest].flatMap((arc) =>
    digitsOf(arc, 128).map((digit, index, all) => (index < all.length - 1 ? 0x80 + digit : digit)),
  );
  return element(Tag.objectIdentifier, Uint8Array.from(bytes));
}

/** What follows the tag and length of a well-formed element. */
export function contentOf(bytes: Buffer): Buffer {
  return bytes.subarray(...boundsOf(bytes));
}

/** The elements inside a well-formed one, each with its tag and length. */
export function membersOf(bytes: Buffer): Buffer[] {
  const members: Buffer[] = [];
  for (let rest = contentOf(bytes); rest.length > 0;) {
    const [, end] = boundsOf(rest);
    members.push(rest.subarray(0, end));
    rest = rest.subarray(end);
  }
  return members;
}

function boundsOf(bytes: Buffer): [start: number, end: number] {
  const first = bytes.readUInt8(1);
  if (first < 0x80) return [2, 2 + first];
  const start = 2 + first - 0x80;
  return [start, start + bytes.readUIntBE(2, start - 2)];
}

function digitsOf(value: number, base: number): number[] {
  return value < base ? [value] : [...digitsOf(Math.floor(value / base), base), value % base];
}

/** `\x7fELF`, 64 bits, little-endian: x86-64, arm64, ppc64le and riscv64. */
const magic = Buffer.from([0x7f, 0x45, 0x4c, 0x46, 2, 1]);
const headerBytes = 64;
/** `PT_INTERP`: the segment that names the dynamic loader. */
const interpreter = 3;

/** Whether the start of a file is that of a dynamically linked binary. False for anything that is not understood. */
export function needsDynamicLoader(head: Buffer): boolean {
  return dynamicLoaderOf(head) !== undefined;
}

/** The path of that loader. Empty where `head` ends before it. */
export function dynamicLoaderOf(head: Buffer): string | undefined {
  if (head.length < headerBytes || !head.subarray(0, magic.length).equals(magic)) return undefined;
  const [first, size, count] = [head.readUInt32LE(32), head.readUInt16LE(54), head.readUInt16LE(56)];
  const segment = Array.from({ length: count }, (_, index) => first + index * size).find(
    (at) => at + 4 <= head.length && head.readUInt32LE(at) === interpreter,
  );
  if (segment === undefined) return undefined;
  const start = segment + 12 <= head.length ? head.readUInt32LE(segment + 8) : head.length;
  const [path = '', rest] = head.subarray(start).toString().split('\0', 2);
  return rest === undefined ? '' : path;
}

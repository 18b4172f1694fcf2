import zlib from 'node:zlib';

/** `@types/node` does not declare it. */
type Crc32c = (bytes: Uint8Array, crc?: number) => number;

/** CRC-32C of `bytes`, which etcd hashes with, going on from `crc`, the checksum of what comes before; unsigned. */
export const crc32c = (zlib as typeof zlib & { crc32c: Crc32c }).crc32c;

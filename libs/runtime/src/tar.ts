/** Tar archives as streams, for image layers and cluster dumps. */
export { ByteReader, CutOffError } from './tar/byte-reader.ts';
export { paxArchive } from './tar/pax-archive.ts';
export { SparseMapError, type SparsePart } from './tar/sparse.ts';
export { readTar, type TarEntry, TarFormatError } from './tar/tar-reader.ts';
export { streamedMember, type TarMember, writeTar } from './tar/tar-writer.ts';

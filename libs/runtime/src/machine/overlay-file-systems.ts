/** By their type in statfs(2). They lack the whiteouts or extended attributes that the upper layer of an overlay needs; a few FUSE drivers have them. */
const unfitFileSystems: ReadonlyMap<number, string> = new Map([
  [0x794c7630, 'overlayfs'],
  [0x65735546, 'FUSE'],
  [0x6969, 'NFS'],
  [0xf15f, 'eCryptfs'],
  [0xff534d42, 'SMB'],
  [0xfe534d42, 'SMB'],
  [0x01021997, '9p'],
  [0x786f4256, 'vboxsf'],
  [0x4d44, 'FAT'],
  [0x2011bab0, 'exFAT'],
]);

/** The name of a file system that is known not to hold containers' files. `type` is that of `statfs`, which may have extended its sign. */
export function unfitForOverlay(type: number | bigint): string | undefined {
  return unfitFileSystems.get(Number(BigInt.asUintN(32, BigInt(type))));
}

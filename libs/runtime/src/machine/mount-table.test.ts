import { expect, it } from '@jest/globals';
import { atimeFlagsOf, parseMountTable, restrictionsOf } from './mount-table.ts';

it('reads escaped paths, propagation and types', () => {
  const text = '31 1 0:5 / /my\\040disk rw shared:2 master:1 - fuse.sshfs a rw\n32 1 0:6 / /b ro - ext4 shared:1 rw\n';
  expect(parseMountTable(text)).toEqual([
    { id: 31, point: '/my disk', flags: ['rw'], isShared: true, type: 'fuse.sshfs' },
    { id: 32, point: '/b', flags: ['ro'], isShared: false, type: 'ext4' },
  ]);
});

it.each([
  ['rw,relatime', '', ''],
  ['rw,nosuid,nodev,noexec,noatime', 'nosuid,nodev,noexec', 'noatime'],
  ['ro,nodev,nodiratime,relatime', 'nodev', 'nodiratime'],
  ['rw', '', 'strictatime'],
])('a mount with %s locks "%s" and "%s"', (flags, restrictions, atime) => {
  const [mount] = parseMountTable(`31 1 0:5 / /a ${flags} - tmpfs a rw`);
  expect([restrictionsOf(mount).join(), atimeFlagsOf(mount).join()]).toEqual([restrictions, atime]);
});

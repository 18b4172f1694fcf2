import { expect, it } from '@jest/globals';
import { libraryPlaces } from './machine-program.driver.ts';

it("puts a library from a directory of the host's ld.so.conf where an image's loader finds it", () => {
  const listing = [
    '\tlinux-vdso.so.1 (0x1000)',
    '\tlibatomic.so.1 => /opt/toolchain/lib/libatomic.so.1 (0x2000)',
    '\tlibc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x3000)',
    '\t/lib64/ld-linux-x86-64.so.2 (0x4000)',
  ].join('\n');
  expect(libraryPlaces(listing)).toEqual([
    { source: '/opt/toolchain/lib/libatomic.so.1', target: '/lib/x86_64-linux-gnu/libatomic.so.1' },
    { source: '/lib/x86_64-linux-gnu/libc.so.6', target: '/lib/x86_64-linux-gnu/libc.so.6' },
    { source: '/lib64/ld-linux-x86-64.so.2', target: '/lib64/ld-linux-x86-64.so.2' },
  ]);
});

/** For `setfattr`: what `setfacl -m d:u:nobody:rwx` stores on a directory of mode 755. Each entry has a tag, permissions and an ID. */
export const defaultAcl = `0x02000000${[
  '0100 0700 ffffffff',
  '0200 0700 feff0000',
  '0400 0500 ffffffff',
  '1000 0700 ffffffff',
  '2000 0500 ffffffff',
]
  .join('')
  .replaceAll(' ', '')}`;

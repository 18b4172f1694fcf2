import { expect, it } from '@jest/globals';
import { appendGoFiles } from './append-go-files.ts';

it('imports each package once, and keeps the number of every line', () => {
  const rest = '\n\nimport (\n\t"sync"\n\t_ "unsafe"\n)\n\nvar own int\n';
  const merged = appendGoFiles(`package time${rest}`, {
    'a.go': 'package time\n\nimport "unsafe"\n\nvar a int\n',
    'b.go': 'package time\n\nimport (\n\t"cmp"\n\t"sync"\n\t"unsafe"\n)\n\nvar b int\n',
  });
  expect(merged).toBe(
    `package time; import ("unsafe"; "cmp")${rest}\n//line a.go:3\n\n\nvar a int\n\n//line b.go:7\n\n\nvar b int\n`,
  );
});

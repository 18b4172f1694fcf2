import { describe, expect, it } from '@jest/globals';
import { differenceText } from './difference-text.ts';

describe('the text of a difference', () => {
  it('has a hunk for each distant change, with three lines of context', () => {
    expect(differenceText([...'abcdefghi'], [...'Abcdefgh<'])).toBe(`@@ -1,5 +1,5 @@
 [
- "a",
+ "A",
  "b",
  "c",
  "d",
@@ -7,5 +7,5 @@
  "f",
  "g",
  "h",
- "i"
+ "\\u003c"
 ]
`);
  });

  it('is empty for equal values', () => {
    expect(differenceText({ a: 1 }, { a: 1 })).toBe('');
  });
});

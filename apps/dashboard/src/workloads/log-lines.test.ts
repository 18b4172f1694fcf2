import { expect, it } from '@jest/globals';
import { SeededRandom } from '@orrery/runtime';
import { LogLines, lineLengthMax } from './log-lines.ts';

function read(...chunks: readonly Uint8Array[]) {
  const lines = new LogLines();
  return [...chunks.flatMap((chunk) => lines.push(chunk)), ...lines.end()];
}

it('pads timestamps, removes colours and shows other control characters', () => {
  expect(read(Buffer.from('2026-01-01T00:00:00.5Z \u001b[31mred\u001b[0m\tbell\u0007\r\nno time \u202e'))).toEqual([
    { time: '2026-01-01T00:00:00.500000000Z', text: 'red\tbell\\u0007' },
    { time: '2026-01-01T00:00:00.500000000Z', text: 'no time \\u202e' },
  ]);
});

it('reads the same bounded lines from any bytes, however they are split', () => {
  const random = new SeededRandom('log lines');
  const below = (limit: number): number => Math.floor(random.next() * limit);
  const words = ['\n', '\r', '2026-01-01T00:00:01Z ', '\u001b[1m', 'é😀', 'x'.repeat(lineLengthMax - 9)];
  for (let round = 0; round < 200; round += 1) {
    const parts = Array.from({ length: below(20) }, () =>
      Buffer.from(words[below(words.length + 2)] ?? Buffer.of(below(256))),
    );
    const bytes = Buffer.concat(parts);
    const cut = below(bytes.length);
    const lines = read(bytes);
    expect(read(bytes.subarray(0, cut), bytes.subarray(cut))).toEqual(lines);
    expect(lines.filter(({ text }) => /[^\P{Cc}\t]/u.test(text) || text.length > 2 * lineLengthMax)).toEqual([]);
  }
});

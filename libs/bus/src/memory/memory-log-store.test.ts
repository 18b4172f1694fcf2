import { expect, it } from '@jest/globals';
import { MemoryLogStore } from './memory-log-store.ts';

const entryAt = (position: number, text = 'first') => ({
  subject: `log.${position % 2}`,
  position,
  data: Buffer.from(`${text} ${position};`.repeat(position % 500)),
});

it('a long log returns its compressed entries unchanged, also after it lost its end', () => {
  const store = new MemoryLogStore('log', { subjects: ['log.*'], bytesMax: 2 ** 30 }, 2 ** 20);
  for (let position = 1; position <= 900; position++) store.append(entryAt(position), position - 1);
  store.loseLast(300);
  for (let position = 601; position <= 1_200; position++) store.append(entryAt(position, 'again'), position - 1);
  for (let position = 1_200; position >= 1; position--) {
    const { data, ...head } = entryAt(position, position > 600 ? 'again' : 'first');
    expect(store.at(position)).toMatchObject(head);
    expect(Buffer.from(store.at(position)?.data ?? []).toString()).toBe(data.toString());
  }
  expect([store.at(3, 'log.0'), store.at(4, 'log.0')?.position]).toEqual([undefined, 4]);
});

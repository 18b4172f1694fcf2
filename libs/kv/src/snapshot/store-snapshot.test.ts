import { expect, it } from '@jest/globals';
import { putCommand } from '../command.ts';
import { KvStore } from '../kv-store.ts';
import { FrameReader } from './frames.ts';

it.each([
  ['first', 'a'],
  ['last', 'z'],
])('writes the many versions of the %s key in bounded chunks', (_place, busy) => {
  const store = new KvStore();
  const put = (key: string) => store.apply(putCommand(key, new Uint8Array(1_000)), { time: 0 });
  put('m');
  for (let version = 0; version < 2_000; version++) put(busy);
  const chunks = [...store.snapshot()];
  expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThan(300_000);

  const [restored, reader] = [new KvStore(), new FrameReader()];
  const restoration = restored.restoration();
  for (const chunk of chunks) for (const frame of reader.read(chunk)) restoration.add(frame);
  restored.restore(restoration);
  expect(restored.bytesUsed).toBe(store.bytesUsed);
  expect(Buffer.concat([...restored.snapshot()]).equals(Buffer.concat(chunks))).toBe(true);
});

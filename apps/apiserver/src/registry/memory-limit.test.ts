import { expect, it } from '@jest/globals';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import { MemoryLimit } from './memory-limit.ts';

const mib = 2 ** 20;

function limited() {
  const time = new VirtualTime();
  const state = { live: 0, garbage: 0, available: 8_000, stored: 0, collections: 0 };
  const memory = {
    heap: () => ({ usedBytes: (state.live + state.garbage) * mib, limitBytes: 1_000 * mib }),
    collect: () => void Object.assign(state, { garbage: 0, collections: state.collections + 1 }),
    availableBytes: () => state.available * mib,
  };
  const limit = new MemoryLimit(() => state.stored * mib, { ...virtualHost({ seed: 1, time }), memory });
  return { time, state, write: () => limit.admit(mib) };
}

it('garbage refuses nothing', () => {
  const { state, write } = limited();
  Object.assign(state, { live: 600, garbage: 350 });
  expect(write).not.toThrow();
});

it('a full heap refuses with the cure, collects rarely, and accepts again once objects are gone', async () => {
  const { time, state, write } = limited();
  state.live = 810;
  for (let writes = 0; writes < 10; writes++)
    expect(write).toThrow(/810 of the 1000 MiB .* Delete objects, .*--max-old-space-size=2000$/);
  expect(state.collections).toBe(1);

  Object.assign(state, { live: 500, garbage: 310 });
  await time.advance(1_000);
  expect(write).not.toThrow();
});

it("a host that is short of memory refuses only a large cluster's writes", () => {
  const { state, write } = limited();
  Object.assign(state, { available: 100, stored: 10 });
  expect(write).not.toThrow();
  Object.assign(state, { available: 1_300, stored: 500 });
  expect(write).not.toThrow();
  state.available = 1_200;
  expect(write).toThrow(/1200 MiB are available, and its 500 MiB of objects need 1256/);
});

import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { OperatorOutput } from './operator-output.ts';

const trace =
  'goroutine 7 [running]:\npanic({0x1, 0x2})\n\t/go/src/runtime/panic.go:860 +0x13a\nexample.com/a.(*R).sync(0xc0)\n\t/src/a/sync.go:42 +0x1d\n';

it.each([
  `panic: boom\n\n${trace}`,
  `${JSON.stringify({ msg: 'Observed a panic', panic: 'boom', stacktrace: trace })}\n`,
])('finds the place of a panic among other output, however that is cut into chunks: %#', async (panic) => {
  const property = fc.property(fc.string({ unit: 'binary' }), fc.nat(panic.length), (noise, cut) => {
    const output = new OperatorOutput();
    output.add(`${noise}\n${panic.slice(0, cut)}`);
    expect([undefined, 'sync.go:42']).toContain(output.panicPlace);
    output.add(panic.slice(cut) + noise);
    expect(output.panicPlace).toBe('sync.go:42');
    expect(output.excerpt).toContain('boom');
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

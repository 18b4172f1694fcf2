import { defineMessages } from 'orrery/nest';

/** What ts-proto generates for `message Signal { string text = 1; }`, for short texts. */
const Signal = {
  encode: ({ text }) => ({ finish: () => Uint8Array.of(10, text.length, ...Buffer.from(text)) }),
  decode: (bytes) => ({ text: Buffer.from(bytes).subarray(2).toString() }),
  toJSON: ({ text }) => ({ text }),
};

export const Signals = defineMessages({
  name: 'signals',
  events: { hoisted: Signal },
  requests: { spell: [Signal, Signal] },
  aliases: { spell: { cmd: 'spell' } },
});

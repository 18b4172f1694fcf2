import { defineMessages } from 'orrery/nest';

/** What ts-proto generates for `message Crate { uint32 tons = 1; }`, for values below 128. */
const Crate = {
  encode: ({ tons }) => ({ finish: () => Uint8Array.of(8, tons) }),
  decode: (bytes) => ({ tons: bytes[1] }),
  toJSON: ({ tons }) => ({ tons }),
};

export const Cargo = defineMessages({ name: 'cargo', events: { landed: Crate }, requests: { gross: [Crate, Crate] } });

import { defineMessages } from 'orrery/nest';

/** `message Order { string id = 1; }` */
const Order = {
  encode: ({ id }) => ({ finish: () => Buffer.from([0x0a, id.length, ...Buffer.from(id)]) }),
  decode: (data) => ({ id: Buffer.from(data).subarray(2).toString() }),
};

export const Orders = defineMessages({ name: 'orders', events: { placed: Order } });

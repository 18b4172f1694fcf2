/** Two services: `teller` responds with its process ID, and `customer` keeps asking it. */
import { appendFileSync } from 'node:fs';
import { Controller } from '@nestjs/common';
import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { defineOperator } from '@orrery/operator';
import { CLIENT, defineMessages, type MessageClient, operatorService } from '@orrery/operator/nest';

const Text = {
  encode: (text: string) => ({ finish: () => Buffer.from(text) }),
  decode: (data: Uint8Array) => Buffer.from(data).toString(),
};
const Counter = defineMessages({ name: 'counter', requests: { who: [Text, Text] } });
const nest = { core, microservices };

export function teller() {
  class Teller {
    who() {
      return `${process.pid}`;
    }
  }
  const { prototype } = Teller;
  microservices.MessagePattern<string>('counter.who')(prototype, 'who', { value: prototype.who });
  Controller()(Teller);
  return operatorService(defineOperator({ name: 'teller' }), { nest, controllers: [Teller], answers: [Counter] });
}

/** Appends a line to `file` for each request, with its response or `failed`. */
export function customer(file: string) {
  const useFactory = (client: MessageClient<typeof Counter>) => {
    const ask = async () =>
      appendFileSync(file, `${await client.sendAsync('counter.who', '').catch(() => 'failed')}\n`);
    return { onApplicationBootstrap: () => void setInterval(ask, 100) };
  };
  const providers = [{ provide: 'asking', inject: [CLIENT], useFactory }];
  return operatorService(defineOperator({ name: 'customer' }), {
    nest,
    providers,
    calls: [Counter],
    requestTimeoutMs: 1_000,
  });
}

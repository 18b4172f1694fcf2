/** The same modules and cases as three services. */
import { writeFileSync } from 'node:fs';
import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { defineOperator } from '@orrery/operator';
import {
  CLIENT,
  defineMessages,
  type MessageType,
  type OperatorServiceOptions,
  operatorService,
} from '@orrery/operator/nest';
import { runCases } from './cases.fixture.ts';
import { BankModule, ShopModule, type Text } from './modules.fixture.ts';

export const TextType: MessageType<Text> = {
  encode: ({ text }) => ({ finish: () => Buffer.from(text) }),
  decode: (data) => ({ text: Buffer.from(data).toString() }),
};
const pair = [TextType, TextType] as const;
const each = <T>(keys: string, value: T) => Object.fromEntries(keys.split(' ').map((key) => [key, value]));

const Shop = defineMessages({
  name: 'shop',
  events: each('released twice tagged created paid login starred failing mistaken shared', TextType),
  requests: each(
    'journal plain intercepted impatient unwrapped rethrown guarded nats context sum time held scoped',
    pair,
  ),
  aliases: {
    created: 'user_created',
    paid: { event: 'paid' },
    login: 'audit.eu.login',
    sum: { cmd: 'sum', role: 'math' },
    time: 'time.us.east',
  },
});
const Bank = defineMessages({ name: 'bank', requests: { plain: pair } });

export const service = (name: string, options: OperatorServiceOptions) =>
  operatorService(defineOperator({ name }), { nest: { core, microservices }, ...options });

const useFactory = (client: microservices.ClientProxy) => ({
  onApplicationBootstrap: () =>
    void runCases(client).then((results) => writeFileSync(new URL('results.json', import.meta.url), results)),
});

export const services = {
  shop: service('shop', { imports: [ShopModule], consumes: [Shop], answers: [Shop] }),
  bank: service('bank', { imports: [BankModule], answers: [Bank] }),
  caller: service('caller', {
    providers: [{ provide: 'cases', inject: [CLIENT], useFactory }],
    emits: [Shop],
    calls: [Shop, Bank],
    requestTimeoutMs: 20_000,
  }),
};

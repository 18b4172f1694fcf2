import { expect, test } from '@jest/globals';
import type { FactoryProvider } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { provide, provideClass, token } from './providers.ts';

const PORT = token<number>('PORT');
const NAME = token<string | undefined>('NAME');

class Listener {
  constructor(
    readonly port: number,
    readonly name: string | undefined,
  ) {}
}

class TestModule {}

async function listenerOf(provider: FactoryProvider): Promise<Listener> {
  const providers = [provide(PORT, [], async () => 53), provide(NAME, [], () => undefined), provider];
  const app = await NestFactory.createApplicationContext({ module: TestModule, providers }, { logger: false });
  return app.get(Listener);
}

test.each([
  ['a class', provideClass(Listener, [PORT, NAME])],
  ['a factory with a list', provide(Listener, [NAME, PORT], (name, port) => new Listener(port, name))],
  ['a factory with names', provide(Listener, { name: NAME, port: PORT }, ({ port, name }) => new Listener(port, name))],
])('%s gets the values of its tokens, also an undefined one', async (_, provider) => {
  expect(await listenerOf(provider)).toEqual(new Listener(53, undefined));
});

// Checked by the compiler.
// @ts-expect-error: the tokens are in the wrong order
provideClass(Listener, [NAME, PORT]);
// @ts-expect-error: a token is missing
provideClass(Listener, [PORT]);
// @ts-expect-error: the factory returns another type than its token
provide(PORT, [NAME], (name) => name);

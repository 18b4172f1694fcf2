/** What Nest's transport cannot judge: acknowledgements, our timeout, and checks at startup. */
import { inspect } from 'node:util';
import { isNativeError } from 'node:util/types';
import { describe, expect, it } from '@jest/globals';
import { Controller, type NestInterceptor, type Type, UseInterceptors } from '@nestjs/common';
import {
  type ClientProxy,
  Ctx,
  EventPattern,
  MessagePattern,
  type NatsContext,
  NatsRecordBuilder,
  RpcException,
  Transport,
} from '@nestjs/microservices';
import {
  CLIENT,
  defineMessages,
  type EventContext,
  type MessageClient,
  type OperatorServiceOptions,
} from '@orrery/operator/nest';
import { startCluster } from '@orrery/testing';
import { EMPTY, lastValueFrom, map, NEVER, of, range, toArray } from 'rxjs';
import { closingAfterEach } from '../../support/closing-after-each.ts';
import type { Text } from './modules.fixture.ts';
import { service, TextType } from './on-orrery.fixture.ts';

const closing = closingAfterEach();
const Mail = defineMessages({ name: 'mail', events: { sent: TextType }, requests: { ask: [TextType, TextType] } });
const NewerMail = defineMessages({ ...Mail, events: { sent: TextType, lost: TextType } });
const passing: NestInterceptor = { intercept: (_, next) => next.handle() };
const long = 'x'.repeat(200_000);

@Controller()
class Office {
  @MessagePattern('mail.ask')
  @UseInterceptors(passing)
  ask({ text }: Text) {
    if (text === 'rpc') throw new RpcException({ code: 404, message: 'nope' });
    if (text === 'error') throw new RangeError('too far');
    if (text === 'flood') return range(400).pipe(map(() => ({ text: long })));
    return text === 'never' ? NEVER : of({ text: 'first' }, { text });
  }
}
const office = { controllers: [Office], answers: [Mail] };

function controllerWith(decorator: unknown): Type {
  @Controller()
  class Clerk {
    @(decorator as MethodDecorator)
    handle() {}
  }
  return Clerk;
}

async function start(ofOffice: OperatorServiceOptions, ofCaller: OperatorServiceOptions = {}) {
  const injected = Promise.withResolvers<MessageClient<typeof Mail> & ClientProxy>();
  const providers = [{ provide: 'client', inject: [CLIENT], useFactory: injected.resolve }];
  const moreServices = [
    service('office', ofOffice),
    service('caller', { providers, emits: [NewerMail], calls: [Mail], ...ofCaller }),
  ];
  const cluster = await closing(startCluster({ nodes: 0, services: ['storage', 'apiserver'], moreServices }));
  const [client, { bus, subjects }] = [await injected.promise, await cluster.connect('peer')];
  return {
    cluster,
    client,
    send: (text: string) => cluster.settle(lastValueFrom(client.send('mail.ask', { text }).pipe(toArray()))),
    sendAsync: (text: string) => cluster.settle(client.sendAsync('mail.ask', { text })),
    deadLetters: () =>
      cluster.settle(Promise.resolve(bus.streams?.read({ cluster: subjects.cluster, name: 'office-dead' }, 0, 9))),
  };
}

describe('a request', () => {
  it.each([
    [undefined, 5_000],
    [20_000, 20_000],
  ])('with requestTimeoutMs %s times out after %d ms', async (requestTimeoutMs, timeoutMs) => {
    const { cluster, send, sendAsync } = await start(office, { requestTimeoutMs });
    for (const call of [send, sendAsync])
      await expect(call('never')).rejects.toMatchObject({ name: 'RequestTimeoutError', timeoutMs });
    // The Observables never complete.
    await cluster.stop('office-1');
  });

  it('hides an unexpected exception from the caller', async () => {
    const { send, sendAsync } = await start(office);
    for (const call of [send, sendAsync]) {
      const error = await call('error').catch((thrown) => thrown);
      expect(error.message).toContain('Internal server error');
      expect(inspect(error, { showHidden: true })).not.toContain('too far');
    }
  });

  it('delivers the name and message of an unexpected exception with masksErrors: false', async () => {
    const { send, sendAsync } = await start({ ...office, masksErrors: false });
    expect(await sendAsync('last')).toEqual({ text: 'last' });
    for (const call of [send, sendAsync]) await expect(call('error')).rejects.toThrow('RangeError: too far');
    const { name, remoteMessage, code } = await sendAsync('rpc').catch((error) => error);
    expect([name, remoteMessage, code]).toEqual(['RemoteError', 'nope', 404]);
  });

  it('emits every response, and fails with the object of an RpcException', async () => {
    const { send } = await start(office);
    expect(await send('last')).toEqual([{ text: 'first' }, { text: 'last' }]);
    const error = await send('rpc').catch((thrown) => thrown);
    expect([isNativeError(error), error.message]).toEqual([false, expect.stringContaining('nope')]);
  });

  it('fails when its caller is too far behind', async () => {
    await expect((await start(office)).send('flood')).rejects.toThrow('bytes of responses behind');
  });
});

describe('an event', () => {
  it('is retried with its headers when one of its handlers fails, although another has completed', async () => {
    const seen: string[] = [];
    @Controller()
    class Sorter {
      @EventPattern<string>('mail.sent')
      quick() {
        return EMPTY;
      }

      @EventPattern<string>('mail.sent', Transport.NATS)
      @UseInterceptors(passing)
      async failing(@Ctx() context: NatsContext & EventContext) {
        seen.push(`${context.attempt} ${context.getHeaders().get('trace')}`);
        throw new RpcException({ code: 5 });
      }
    }
    const { cluster, client, deadLetters } = await start({
      controllers: [Sorter],
      consumes: [Mail],
      delivery: { deliveriesMax: 2 },
    });
    client.emit('mail.sent', new NatsRecordBuilder({ text: '' }).setHeaders({ trace: 't1' }).build());
    await cluster.clock.advance('5s');
    expect(seen).toEqual(['1 t1', '2 t1']);
    expect(await deadLetters()).toMatchObject([
      { metadata: 'trace=t1', failure: { error: expect.stringContaining('{"code":5}') } },
    ]);
  });

  it('that nobody awaits is stored before its service stops', async () => {
    const { cluster, client } = await start({});
    await cluster.chaos.inject({ kind: 'delay', service: 'caller', delay: '100ms' });
    const stored = Promise.all(['a', 'b', 'c'].map((text) => client.emitAsync('mail.sent', { text })));
    await cluster.stop('caller-1');
    expect(await cluster.settle(stored)).toEqual([1, 2, 3]);
  });

  it('of an undeclared type is a dead letter at once where a wildcard matches it', async () => {
    const { cluster, client, deadLetters } = await start({
      controllers: [controllerWith(EventPattern('mail.*'))],
      consumes: [Mail],
    });
    for (const pattern of ['mail.lost', 'mail.sent']) client.emit(pattern, { text: '' });
    await cluster.clock.advance('500ms');
    expect(await deadLetters()).toMatchObject([
      { event: 'mail.lost', failure: { error: expect.stringContaining('Clerk.handle') } },
    ]);
  });
});

describe('at startup', () => {
  const sent = controllerWith(EventPattern('mail.sent'));

  it.each([
    ['consumes has no pattern "mail.snet"', EventPattern('mail.snet', Transport.NATS)],
    ['consumes has no pattern "post.*"', EventPattern('post.*')],
    ['answers has no pattern {"cmd":"sum"}', MessagePattern({ cmd: 'sum' })],
  ])('a handler is rejected by name: %s', async (reason, decorator) => {
    const controllers = [sent, controllerWith(decorator)];
    await expect(start({ controllers, consumes: [Mail] })).rejects.toThrow(`Clerk.handle: the option ${reason}`);
  });

  it('handlers that are meant for another server are logged by name', async () => {
    const others = [EventPattern('mail.sent', Transport.KAFKA), EventPattern('post.sent', Transport.NATS)];
    const { cluster } = await start({
      controllers: [sent, ...others.map(controllerWith)],
      providers: [Office],
      consumes: [Mail],
    });
    const warnings = cluster.log.lines.filter(({ message }) => message === 'handler is never called');
    expect(warnings.map(({ fields }) => `${fields.handler}: ${fields.reason}`)).toEqual([
      'Clerk.handle: its decorator names another transport',
      'Office.ask: its class is not among the controllers of a module',
      'Clerk.handle: the option consumes has no pattern "post.sent"; it has mail.sent',
    ]);
  });

  it.each([
    ['requestTimeoutMs is a whole number', () => service('a', { requestTimeoutMs: 0 })],
    ['no event or request', () => defineMessages({ ...Mail, aliases: { snet: 'a' } })],
    ['without wildcards', () => defineMessages({ ...Mail, aliases: { sent: 'a.*' } })],
    [
      'both mail.sent and mail.ask',
      () => start({ calls: [defineMessages({ ...Mail, aliases: { sent: 1, ask: 1 } })] }),
    ],
  ])('a wrong option is rejected: %s', async (message, declare) => {
    await expect(async () => declare()).rejects.toThrow(message);
  });
});

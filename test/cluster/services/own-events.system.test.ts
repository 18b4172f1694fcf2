import { describe, expect, it } from '@jest/globals';
import { Controller, Inject, Module, UseGuards } from '@nestjs/common';
import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { Ctx, EventPattern, MessagePattern, Payload } from '@nestjs/microservices';
import { NotPermittedError } from '@orrery/bus';
import { Conversion, defineKind, defineOperator, field, type ObjectOf, Webhook } from '@orrery/operator';
import {
  CLIENT,
  defineMessages,
  type EventContext,
  type MessageClient,
  type OperatorServiceOptions,
  operatorService,
} from '@orrery/operator/nest';
import { controlv1 } from '@orrery/proto';
import { startCluster } from '@orrery/testing';
import { closingAfterEach } from '../../support/closing-after-each.ts';

const closing = closingAfterEach();
const Level = controlv1.SetLogLevel;
type Level = controlv1.SetLogLevel;
const Levels = defineMessages({ name: 'levels', events: { set: Level }, requests: { shout: [Level, Level] } });
const controlPlane = { nodes: 0, services: ['storage', 'apiserver'] } as const;
const service = (name: string, options: OperatorServiceOptions) =>
  operatorService(defineOperator({ name }), { nest: { core, microservices }, ...options });

async function startPair() {
  const seen: string[] = [];
  let client!: MessageClient<typeof Levels>;
  class Sender {
    constructor(@Inject(CLIENT) given: typeof client) {
      client = given;
    }
  }
  @Module({ providers: [Sender] })
  class SenderModule {}
  @Controller()
  class Receiver {
    @EventPattern<string>('levels.set')
    async set(@Payload() { level }: Level, @Ctx() { attempt }: EventContext) {
      seen.push(`${level} ${attempt}`);
      if (level === 'bad') throw new Error('no such level');
      if (level === 'slow' && attempt === 1) await new Promise(() => undefined);
    }

    @MessagePattern('levels.shout')
    @UseGuards({
      canActivate: (context: { getArgByIndex(at: number): Level }) => context.getArgByIndex(0).level !== 'secret',
    })
    shout({ level }: Level): Level {
      return { level: level.toUpperCase() };
    }
  }
  const moreServices = [
    service('sender', { imports: [SenderModule], emits: [Levels], calls: [Levels] }),
    service('receiver', {
      controllers: [Receiver],
      consumes: [Levels],
      answers: [Levels],
      delivery: { deliveriesMax: 3 },
    }),
  ];
  const cluster = await closing(startCluster({ ...controlPlane, moreServices }));
  const emit = (level: string) => cluster.settle(client.emitAsync('levels.set', { level }));
  return { cluster, client, emit, seen };
}

describe('services on their own Nest', () => {
  it('get each event, after a stop, a crash in the handler and a partition, and none again after a restore', async () => {
    const { cluster, emit, seen } = await startPair();
    const snapshot = await cluster.snapshot();
    await cluster.stop('receiver-1');
    for (const level of ['early', 'slow']) await emit(level);
    await cluster.start('receiver-1');
    await cluster.clock.advance('30s');
    expect(seen.splice(0)).toEqual(['early 1', 'slow 1']);
    await cluster.crash('receiver-1');
    await cluster.start('receiver-1');
    await cluster.clock.advance('15s');
    expect(seen.splice(0)).toEqual(['slow 2']);
    await cluster.chaos.inject({ kind: 'partition', service: 'receiver', duration: '20s' });
    await emit('cut');
    await cluster.clock.advance('19s');
    expect(seen).toEqual([]);
    await cluster.clock.advance('15s');
    await cluster.restore(snapshot);
    await cluster.clock.advance('15s');
    expect(seen).toEqual(['cut 2']);
  });

  it('back off from a failing event, and then store it as a dead letter', async () => {
    const { cluster, emit, seen } = await startPair();
    await emit('bad');
    await cluster.clock.advance('2500ms');
    expect(seen).toEqual(['bad 1', 'bad 2']);
    await cluster.clock.advance('30s');
    expect(seen).toHaveLength(3);
    const { bus, subjects } = await cluster.connect('reader');
    const dead = await cluster.settle(
      Promise.resolve(bus.streams?.read({ cluster: subjects.cluster, name: 'receiver-dead' }, 0, 9)),
    );
    expect(dead?.map(({ event, data }) => [event, Level.decode(data)])).toEqual([['levels.set', { level: 'bad' }]]);
  });

  it('answer typed requests behind their guards, and may use only what they declare', async () => {
    const { cluster, client } = await startPair();
    const response = new Promise((next, error) =>
      client.send('levels.shout', { level: 'hi' }).subscribe({ next, error }),
    );
    expect(await cluster.settle(response)).toEqual({ level: 'HI' });
    await expect(cluster.settle(client.sendAsync('levels.shout', { level: 'secret' }))).rejects.toThrow('Forbidden');
    // @ts-expect-error: no such event
    await expect(client.emitAsync('levels.sat', { level: '' })).rejects.toThrow('it has levels.set');
    await expect(cluster.settle(Object(client).unwrap().request('test.kv', new Uint8Array()))).rejects.toThrow(
      NotPermittedError,
    );
  });

  it('do not start without a handler for what they consume', async () => {
    const moreServices = [service('deaf', { consumes: [Levels] })];
    await expect(closing(startCluster({ ...controlPlane, moreServices }))).rejects.toThrow(
      'no controller has an @EventPattern',
    );
  });

  it.each([
    [() => service('a', { nest: undefined, emits: [Levels] }), 'needs nest'],
    [() => service('a', { delivery: { concurrency: 0 } }), 'from 1 to 256'],
    [() => defineMessages({ name: 'a.>' }), 'unlike "a.>"'],
    [() => defineMessages({ name: 'a', events: { '*': Level } }), 'unlike "*"'],
    [() => defineMessages({ name: 'a', events: { b: Object({}) } }), 'a message from ts-proto'],
  ])('reject a wrong declaration (%#)', (declare, message) => {
    expect(declare).toThrow(message);
  });
});

it('a service admits and converts its kind, also after a restart and in a fork', async () => {
  const Rope = defineKind({
    group: 'example.org',
    kind: 'Rope',
    spec: { centimeters: field.integer() },
    versions: { v1beta1: { spec: { meters: field.integer() } } },
  });
  const Old = Rope.versions.v1beta1;
  @Webhook({ for: Rope })
  class Limit {
    validate({ spec }: ObjectOf<typeof Rope>) {
      if (spec.centimeters > 500) throw new Error('too long');
    }
  }
  @Conversion(Old, Rope)
  class Units {
    toStored({ spec }: ObjectOf<typeof Old>) {
      return { spec: { centimeters: spec.meters * 100 } };
    }
    fromStored({ spec }: ObjectOf<typeof Rope>) {
      return { spec: { meters: spec.centimeters / 100 } };
    }
  }
  const moreServices = [operatorService(defineOperator({ name: 'ropes', webhooks: [Limit, Units] }))];
  const original = await closing(startCluster({ ...controlPlane, moreServices }));
  const expectWebhooks = async (cluster: typeof original, name: string) => {
    await cluster.clock.advance('2s');
    await cluster.settle(Old.client(cluster.api).create(name, { meters: 2 }));
    expect((await cluster.settle(Rope.client(cluster.api).get(name)))?.spec).toEqual({ centimeters: 200 });
    await expect(cluster.settle(Old.client(cluster.api).create('long', { meters: 6 }))).rejects.toThrow('too long');
  };
  await expectWebhooks(original, 'first');
  await original.crash('ropes-1');
  await original.start('ropes-1');
  await expectWebhooks(original, 'second');
  const from = await original.snapshot();
  await original.stop('ropes-1');
  await expectWebhooks(await closing(startCluster({ services: controlPlane.services, moreServices, from })), 'third');
});

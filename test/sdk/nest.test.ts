/** @needs nats-server */
import { expect, it } from '@jest/globals';
import { Controller, Inject } from '@nestjs/common';
import type { Bus } from '@orrery/bus';
import { BusRequest } from '@orrery/bus/nest';
import { Reconciler, type SyncContext } from '@orrery/controller';
import { defineOperator } from '@orrery/operator';
import { operatorService } from '@orrery/operator/nest';
import { BUS } from '@orrery/service';
import { startCluster } from '@orrery/testing';
import { Note } from './known-bugs.ts';
import { keyNamed } from './shop.fixture.ts';

class Board {
  readonly texts = new Map<string, string>();
}

@Reconciler({ for: Note })
class NoteReconciler {
  constructor(
    @Inject(Board) private readonly board: Board,
    @Inject(BUS) private readonly bus: Bus,
  ) {}

  async sync({ metadata, spec }: Note, { setStatus }: SyncContext<Note>) {
    this.board.texts.set(metadata.name, spec.text);
    const answer = await this.bus.request('test.board', Buffer.from(metadata.name), { timeoutMs: 10_000 });
    setStatus({ done: Buffer.from(answer).toString() });
  }
}

@Controller()
class BoardController {
  constructor(@Inject(Board) private readonly board: Board) {}

  @BusRequest('board')
  read(name: Uint8Array): Uint8Array {
    return Buffer.from(this.board.texts.get(Buffer.from(name).toString()) ?? '');
  }
}

it('runs an operator as a service on NATS, with injected providers and message patterns', async () => {
  const operator = defineOperator({ name: 'notes', reconcilers: [NoteReconciler] });
  const service = operatorService(operator, {
    providers: [Board],
    controllers: [BoardController],
    serves: ['board'],
    sends: ['board'],
  });
  const cluster = await startCluster({
    bus: 'nats',
    time: 'real',
    services: ['storage', 'apiserver'],
    moreServices: [service],
  });
  try {
    await Note.client(cluster.api).create('a', { text: 'hello' });
    const note = await cluster.waitFor(Note, keyNamed('a'), (current) => current?.status !== undefined);
    expect(note?.status?.done).toBe('hello');
  } finally {
    await cluster.close();
  }
}, 60_000);

import { headers } from '@nats-io/nats-core';
import { type ClientProxy, NatsRecordBuilder } from '@nestjs/microservices';
import {
  catchError,
  concat,
  defer,
  ignoreElements,
  lastValueFrom,
  type Observable,
  of,
  retry,
  take,
  timeout,
  toArray,
} from 'rxjs';

type Call = (client: ClientProxy) => Observable<unknown>;

const messageOf = (data: string | object) => (typeof data === 'string' ? { text: data } : data);
const send =
  (pattern: unknown, data: string | object = ''): Call =>
  (client) =>
    client.send(pattern, messageOf(data));
/** Emits, and waits for so many lines of the journal. */
const emit =
  (pattern: unknown, lines: number, data: string | object = ''): Call =>
  (client) =>
    concat(
      defer(() => client.emit(pattern, messageOf(data))).pipe(ignoreElements()),
      send('shop.journal', `${lines}`)(client),
    );

function record(): object {
  const all = headers();
  all.set('x-version', '1.0.0');
  for (const value of ['a=b&c', 'größer']) all.append('Tag', value);
  all.set('Nats-Msg-Id', 'always the same');
  return new NatsRecordBuilder({ text: '' }).setHeaders(all).build();
}

const outcomes = {
  value: 'one',
  promise: 'later',
  long: 'xxx',
  nothing: '[]',
  null: '[null]',
  empty: '[]',
  three: '"2"',
  hundreds: '"299"',
  broken: '"2"},{"error":{"code":9}',
  object: '"code":404',
  string: 'Invalid credentials',
  wrapped: 'error',
  error: 'Internal server error',
  http: 'Internal server error',
  global: 'global filter',
  local: 'local filter',
};

/** By title: a call, and a part of its result on Nest, so that a case cannot agree by failing on both sides. */
export const cases: Record<string, readonly [Call, string]> = {
  ...Object.fromEntries(
    Object.entries(outcomes).flatMap(([name, part]) =>
      ['plain', 'intercepted'].map((key) => [`${key} handler: ${name}`, [send(`shop.${key}`, name), part]]),
    ),
  ),
  'a filter that fails with a string': [send('shop.unwrapped', 'string'), '"error":"Invalid'],
  'a filter that fails with an object': [send('shop.unwrapped', 'object'), '404'],
  'a filter that fails with the exception': [send('shop.rethrown', 'object'), '"error":{"error"'],
  'a guard': [send('shop.guarded'), 'Forbidden resource'],
  'a pipe that rejects': [send('shop.journal', 'no number'), 'Internal server error'],
  'transports in decorators': [send('shop.nats'), 'NATS'],
  NatsContext: [send('shop.context'), 'shop.context'],
  'a record with headers': [send('shop.context', record()), 'größer'],
  'an object pattern': [send({ cmd: 'sum', role: 'math' }), 'math'],
  'a wildcard': [send('time.us.east'), 'time.us.east'],
  'request scope': [
    (client) => concat(...['a', 'b'].map((text) => send('shop.scoped', text)(client))),
    '1 shop.scoped b',
  ],
  'request scope and a global filter': [send('shop.scoped', 'global'), 'global filter'],
  'request scope and an RpcException': [send('shop.scoped', 'object'), '404'],
  "the caller's timeout": [(client) => send('shop.plain', 'never')(client).pipe(timeout(10)), 'TimeoutError'],
  "an interceptor's timeout": [send('shop.impatient', 'never'), 'too slow'],
  'an Observable that never completes': [(client) => send('shop.plain', 'endless')(client).pipe(take(2)), '"2"'],
  'a handler whose caller has unsubscribed': [
    (client) => concat(send('shop.held')(client).pipe(take(1)), emit('shop.released', 1, 'ran on')(client)),
    'ran on',
  ],
  'a global pipe and interceptor': [send('bank.plain', 'THREE'), '<2>'],
  'a global guard': [send('bank.plain'), 'Forbidden resource'],
  'a global filter for everything': [send('bank.plain', 'error'), 'translated'],
  'an event with several handlers': [emit('shop.twice', 2), '"first; second"'],
  'an event with Transport.NATS': [emit('shop.tagged', 1), 'shop.tagged'],
  'an event with headers': [emit('shop.tagged', 1, record()), 'größer'],
  'an event of one word': [emit('user_created', 1, record()), 'user_created'],
  'an event with an object pattern': [emit({ event: 'paid' }, 1), 'paid'],
  'an event for *': [emit('shop.starred', 1), 'wildcard shop.starred'],
  'an event for > and for its own handler': [emit('audit.eu.login', 2), '; wildcard audit.eu.login'],
  'an event and a global filter': [emit('shop.failing', 1, 'global'), 'global filter'],
  'an event for a @MessagePattern': [emit('shop.mistaken', 1, 'handled'), 'handled'],
  'an event whose handlers share a request scope': [emit('shop.shared', 2), 'call 1; call 2'],
};

/** The JSON of each case's values, followed by its error. Waits for the responders first. */
export async function runCases(client: ClientProxy): Promise<string> {
  // The last request that each service declares, and so the last that it subscribes to.
  for (const pattern of ['shop.scoped', 'bank.plain'])
    await lastValueFrom(send(pattern, 'value')(client).pipe(retry({ count: 1_200, delay: 100 })));
  const results: Record<string, unknown[]> = {};
  const shown = (error: unknown) => of({ error, isError: error instanceof Error });
  for (const [title, [call]] of Object.entries(cases))
    results[title] = await lastValueFrom(call(client).pipe(timeout(20_000), catchError(shown), toArray()));
  return JSON.stringify(results, (key, value) => (key === 'stack' ? undefined : value));
}

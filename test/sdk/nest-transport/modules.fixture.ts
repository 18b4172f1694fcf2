/** Nest modules in the style of Nest's manual, which know nothing of Orrery. */
import { EventEmitter, once } from 'node:events';
import {
  type ArgumentsHost,
  BadRequestException,
  Catch,
  Controller,
  type ExecutionContext,
  Inject,
  Injectable,
  Module,
  type NestInterceptor,
  ParseIntPipe,
  Scope,
  UseFilters,
  UseGuards,
  UseInterceptors,
} from '@nestjs/common';
import { APP_FILTER, APP_GUARD, APP_INTERCEPTOR, APP_PIPE } from '@nestjs/core';
import {
  BaseRpcExceptionFilter,
  CONTEXT,
  Ctx,
  EventPattern,
  MessagePattern,
  NatsContext,
  Payload,
  type RequestContext,
  RpcException,
  Transport,
} from '@nestjs/microservices';
import { catchError, concat, EMPTY, map, NEVER, of, range, Subject, tap, throwError, timeout, timer } from 'rxjs';

export interface Text {
  readonly text: string;
}

class GlobalError extends Error {}
class LocalError extends GlobalError {}

const fail = (error: unknown) => Promise.reject(error);
const numbers = (count: number) => range(1, count).pipe(map((at) => ({ text: `${at}` })));
const behaviours: Record<string, () => unknown> = {
  value: () => ({ text: 'one' }),
  promise: async () => ({ text: 'later' }),
  long: () => ({ text: 'x'.repeat(200_000) }),
  nothing: () => undefined,
  null: () => null,
  empty: () => EMPTY,
  three: () => numbers(3),
  hundreds: () => numbers(300),
  endless: () => concat(numbers(2), NEVER),
  never: () => NEVER,
  broken: () =>
    concat(
      numbers(2),
      throwError(() => new RpcException({ code: 9 })),
    ),
  object: () => fail(new RpcException({ code: 404, message: 'größer\nals', details: [{ id: 1 }] })),
  string: () => fail(new RpcException('Invalid credentials.')),
  wrapped: () => fail(new RpcException(new Error('inner'))),
  error: () => fail(new TypeError('secret')),
  http: () => fail(new BadRequestException()),
  global: () => fail(new GlobalError()),
  local: () => fail(new LocalError()),
};
const behave = ({ text }: Text) => behaviours[text]?.();

function described(context: NatsContext): string {
  const headers = context.getHeaders();
  return JSON.stringify([
    context instanceof NatsContext,
    context.getSubject(),
    headers && [headers.get('x-version'), ...headers],
  ]);
}

/** What handlers have done, for the caller to wait for. */
@Injectable()
class Journal extends EventEmitter {
  private readonly lines: string[] = [];

  add(line: string): void {
    this.lines.push(line);
    this.emit('line');
  }

  async take(count: number): Promise<Text> {
    while (this.lines.length < count) await once(this, 'line');
    return { text: this.lines.splice(0).sort().join('; ') };
  }
}

@Catch(GlobalError)
class GlobalFilter {
  constructor(@Inject(Journal) private readonly journal: Journal) {}

  catch(_: unknown, host: ArgumentsHost) {
    if (host.switchToRpc().getContext().getSubject() === 'shop.failing') this.journal.add('global filter');
    return of({ text: 'global filter' });
  }
}

@Catch(LocalError)
class LocalFilter {
  catch() {
    return of({ text: 'local filter' });
  }
}

@Catch(RpcException)
class UnwrappingFilter {
  catch(exception: RpcException) {
    return throwError(() => exception.getError());
  }
}

const passing: NestInterceptor = { intercept: (_, next) => next.handle() };
const impatient: NestInterceptor = {
  intercept: (_, next) =>
    next.handle().pipe(
      timeout(10),
      catchError(() => fail(new RpcException('too slow'))),
    ),
};

@Controller()
@UseFilters(LocalFilter)
class Requests {
  private readonly released = new Subject<Text>();

  constructor(@Inject(Journal) private readonly journal: Journal) {}

  @MessagePattern('shop.journal')
  read(@Payload('text', ParseIntPipe) count: number) {
    return this.journal.take(count);
  }

  @MessagePattern('shop.plain')
  plain(data: Text) {
    return behave(data);
  }

  @MessagePattern('shop.intercepted')
  @UseInterceptors(passing)
  intercepted(data: Text) {
    return behave(data);
  }

  @MessagePattern('shop.impatient')
  @UseInterceptors(impatient)
  impatient(data: Text) {
    return behave(data);
  }

  @MessagePattern('shop.unwrapped')
  @UseFilters(UnwrappingFilter)
  unwrapped(data: Text) {
    return behave(data);
  }

  @MessagePattern('shop.rethrown')
  @UseFilters({ catch: (exception: unknown) => throwError(() => exception) })
  rethrown(data: Text) {
    return behave(data);
  }

  @MessagePattern('shop.guarded')
  @UseGuards({ canActivate: () => false })
  guarded(data: Text) {
    return data;
  }

  @MessagePattern('shop.nats', Transport.NATS, { kind: 'own extra' })
  nats() {
    return { text: 'NATS' };
  }

  @MessagePattern('shop.nats', Transport.TCP)
  tcp() {
    return { text: 'TCP' };
  }

  @MessagePattern(['shop.context', { role: 'math', cmd: 'sum' }, 'time.us.*'])
  context(@Ctx() context: NatsContext) {
    return { text: described(context) };
  }

  @MessagePattern('shop.held')
  held(data: Text) {
    return concat(of(data), this.released.pipe(tap(({ text }) => this.journal.add(text))));
  }

  @EventPattern<string>('shop.released')
  release(data: Text) {
    this.released.next(data);
    this.released.complete();
  }
}

@Controller()
class Events {
  constructor(@Inject(Journal) private readonly journal: Journal) {}

  @EventPattern<string>('shop.twice')
  first() {
    this.journal.add('first');
  }

  @EventPattern<string>('shop.twice', Transport.NATS)
  second() {
    return timer(1).pipe(tap(() => this.journal.add('second')));
  }

  @EventPattern<string>('shop.twice', Transport.KAFKA)
  kafka() {
    this.journal.add('Kafka');
  }

  @EventPattern(['shop.tagged', 'user_created', { event: 'paid' }, 'audit.eu.login'], Transport.NATS)
  context(@Ctx() context: NatsContext) {
    this.journal.add(described(context));
  }

  @EventPattern(['audit.>', '*.starred'])
  wildcard(@Ctx() context: NatsContext) {
    this.journal.add(`wildcard ${context.getSubject()}`);
  }

  @EventPattern<string>('shop.failing')
  failing(data: Text) {
    return behave(data);
  }

  @MessagePattern('shop.mistaken')
  mistaken({ text }: Text) {
    this.journal.add(text);
  }
}

@Controller({ scope: Scope.REQUEST })
class Scoped {
  private calls = 0;

  constructor(
    @Inject(CONTEXT) private readonly request: RequestContext<Text, NatsContext>,
    @Inject(Journal) private readonly journal: Journal,
  ) {}

  @MessagePattern('shop.scoped')
  async scoped(data: Text) {
    await behave(data);
    const { request } = this;
    return { text: `${++this.calls} ${request.pattern} ${request.data.text} ${described(request.getContext())}` };
  }

  @EventPattern<string>('shop.shared')
  first() {
    this.journal.add(`call ${++this.calls}`);
  }

  @EventPattern<string>('shop.shared', Transport.NATS)
  second() {
    this.first();
  }
}

@Module({
  controllers: [Requests, Events, Scoped],
  providers: [Journal, { provide: APP_FILTER, useClass: GlobalFilter }],
})
export class ShopModule {}

@Catch()
class EverythingFilter extends BaseRpcExceptionFilter {
  override catch(exception: unknown, host: ArgumentsHost) {
    return super.catch(exception instanceof TypeError ? new RpcException('translated') : exception, host);
  }
}

@Injectable()
class TextGuard {
  canActivate(context: ExecutionContext) {
    return context.switchToRpc().getData().text.length > 0;
  }
}

@Controller()
class Bank {
  @MessagePattern('bank.plain')
  plain(@Payload() data: Text) {
    return behave(data);
  }
}

const bracketing: NestInterceptor = {
  intercept: (_, next) => next.handle().pipe(map(({ text }) => ({ text: `<${text}>` }))),
};

/** Its global enhancers would break any handler but its own. */
@Module({
  controllers: [Bank],
  providers: [
    { provide: APP_FILTER, useClass: EverythingFilter },
    { provide: APP_GUARD, useClass: TextGuard, scope: Scope.REQUEST },
    { provide: APP_PIPE, useValue: { transform: ({ text }: Text) => ({ text: text.toLowerCase() }) } },
    { provide: APP_INTERCEPTOR, useValue: bracketing },
  ],
})
export class BankModule {}

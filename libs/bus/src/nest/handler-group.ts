import type { MessageHandler } from '@nestjs/microservices';
import { isObservable } from 'rxjs';
import type { HandlerFailure, PatternHandler } from '../streams/plain-handlers.ts';
import { unfilteredCalls } from './bus-error-filter.ts';

type Arguments = Parameters<MessageHandler>;
type OnValue = (value: unknown) => void;

/**
 * Runs the methods of one pattern side by side, and waits for each. Nest's own chain is a `forkJoin`, which in some versions completes with the first
 * empty Observable: the event would be acknowledged before the other methods have handled it.
 */
export class HandlerGroup implements PatternHandler {
  isOptional = true;
  private members: { readonly name: string; readonly handler: MessageHandler }[] = [];
  /** By context: what a handler passes down Nest's chain, so that the methods share their request-scoped providers. */
  private readonly forwarded = new WeakMap<object, Arguments>();

  constructor(
    readonly pattern: unknown,
    readonly isEvent: boolean,
  ) {}

  get name(): string {
    return this.members.map(({ name }) => name).join(', ');
  }

  /** As in Nest, a later `@MessagePattern` replaces an earlier one. */
  add(name: string, handler: MessageHandler, isOptional: boolean): void {
    if (!this.isEvent) this.members = [];
    const previous = this.members.at(-1)?.handler;
    if (previous) previous.next = async (...args) => void this.forwarded.set(args.at(-1), args);
    this.members.push({ name, handler });
    this.isOptional &&= isOptional;
  }

  async run(message: unknown, context: object, onValue: OnValue = () => {}): Promise<HandlerFailure | undefined> {
    const outcomes: Promise<HandlerFailure | undefined>[] = [];
    for (const { handler } of this.members) {
      const args: Arguments = this.forwarded.get(context) ?? [message, context];
      const started = handler(...args);
      outcomes.push(outcomeOf(started, context, onValue));
      // With a `next`, this settles as soon as the method has been called.
      await Promise.allSettled([started]);
    }
    return (await Promise.all(outcomes)).find(Boolean);
  }
}

async function outcomeOf(started: Promise<unknown>, context: object, onValue: OnValue) {
  let failure: HandlerFailure | undefined;
  const result = await started.catch((error: unknown) => {
    failure = { error, isFiltered: false };
  });
  if (isObservable(result))
    await result.forEach(onValue).catch((error: unknown) => {
      failure = { error, isFiltered: !unfilteredCalls.has(context) };
    });
  else if (!failure) onValue(result);
  return failure;
}

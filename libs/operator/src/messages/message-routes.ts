import { type PatternHandler, subjectMatches } from '@orrery/bus';
import { DeclarationError } from '@orrery/controller';
import { aliasesOf, eventsOf, type Messages, requestsOf, routeOf } from './define-messages.ts';
import type { MessageRoles } from './message-roles.ts';

/** A handler that gets a declared message. */
export interface Route {
  readonly handler: PatternHandler;
  /** For `NatsContext`: the message's pattern or its alias, whichever the handler matches. */
  readonly subject: string;
}

export interface MessageRoutes {
  /** By `NAME.KEY`; a message without a handler is left out. */
  readonly events: ReadonlyMap<string, readonly Route[]>;
  /** Likewise. The first route responds. */
  readonly requests: ReadonlyMap<string, readonly Route[]>;
  /** Optional handlers that get nothing. */
  readonly unused: readonly { readonly handler: string; readonly reason: string }[];
}

/**
 * As on Nest's NATS transport, a message reaches each handler whose pattern matches, whichever its decorator is.
 * Throws `DeclarationError` for a misspelled pattern or a forgotten controller, which would have events acknowledged unseen.
 */
export function messageRoutes(
  service: string,
  roles: MessageRoles,
  handlers: readonly PatternHandler[],
): MessageRoutes {
  const { consumes = [], answers = [] } = roles;
  const events = routesOf(consumes, eventsOf, handlers);
  const requests = routesOf(answers, requestsOf, handlers);
  const used = new Set([...events.values(), ...requests.values()].flat().map(({ handler }) => handler));
  const unused = handlers
    .filter((handler) => !used.has(handler))
    .map(({ name, pattern, isEvent, isOptional }) => {
      const reason = isEvent
        ? undeclared(eventsOf(consumes), pattern, 'consumes')
        : undeclared(requestsOf(answers), pattern, 'answers');
      if (!isOptional) throw new DeclarationError(`${name}: ${reason}`);
      return { handler: name, reason };
    });
  const unhandled = consumes.find((one) => ![...eventsOf([one]).keys()].some((pattern) => events.has(pattern)));
  if (unhandled)
    throw new DeclarationError(`${service} consumes ${unhandled.name}, but no controller has an @EventPattern for it`);
  return { events, unused, requests: new Map([...requests].map(([pattern, all]) => [pattern, responderFirst(all)])) };
}

export function matches({ pattern }: PatternHandler, subject: string): boolean {
  return subjectMatches(routeOf(pattern), subject);
}

/** Says which patterns `option` has instead. */
export function undeclared(known: ReadonlyMap<string, unknown>, pattern: unknown, option: keyof MessageRoles): string {
  const isDeclarable = typeof pattern === 'string' && pattern.split('.').length === 2;
  const hint = isDeclarable ? '' : '. A pattern other than NAME.KEY needs an entry in the aliases of defineMessages';
  return `the option ${option} has no pattern ${JSON.stringify(pattern)}; it has ${[...known.keys()].join(', ') || 'none'}${hint}`;
}

function routesOf(
  declarations: readonly Messages[],
  messagesOf: (all: readonly Messages[]) => ReadonlyMap<string, unknown>,
  handlers: readonly PatternHandler[],
): Map<string, Route[]> {
  const aliases = aliasesOf(declarations);
  const entries = [...messagesOf(declarations).keys()].map((pattern): [string, Route[]] => [
    pattern,
    handlers.flatMap((handler) => {
      const subject = [aliases.get(pattern) ?? pattern, pattern].find((one) => matches(handler, one));
      return subject === undefined ? [] : [{ handler, subject }];
    }),
  ]);
  return new Map(entries.filter(([, routes]) => routes.length > 0));
}

/** One handler responds: a `@MessagePattern` before an `@EventPattern`, and an exact pattern before a wildcard. Events' wildcards listen in. */
function responderFirst(routes: readonly Route[]): Route[] {
  const isWildcard = ({ handler, subject }: Route) => routeOf(handler.pattern) !== subject;
  const rank = (route: Route) => 2 * Number(route.handler.isEvent) + Number(isWildcard(route));
  return routes
    .toSorted((a, b) => rank(a) - rank(b))
    .filter((route, at) => at === 0 || (route.handler.isEvent && isWildcard(route)));
}

import { GrpcCode, GrpcError } from '../server/grpc-error.ts';
import type { PluginMethod, PluginMethods, PluginSockets } from './plugin-sockets.ts';

/** What ts-proto makes of a message. */
interface MessageType {
  encode(message: unknown): { finish(): Uint8Array };
  decode(bytes: Uint8Array): unknown;
  fromPartial(fields: unknown): unknown;
}

interface MethodDefinition {
  readonly name: string;
  readonly requestType: MessageType;
  readonly responseType: MessageType;
  readonly responseStream: boolean;
}

/** What ts-proto makes of a service. */
export interface ServiceDefinition {
  readonly fullName: string;
  readonly methods: Readonly<Record<string, MethodDefinition>>;
}

type Whole<Type extends MessageType> = ReturnType<Type['decode']>;
type Fields<Type extends MessageType> = Parameters<Type['fromPartial']>[0];
type Answer<Method extends MethodDefinition, T> = Method['responseStream'] extends true ? AsyncIterable<T> : Promise<T>;

/** A function a method. Fields that a request leaves out have their zero values. */
export type ServiceClient<Service extends ServiceDefinition> = {
  readonly [Name in keyof Service['methods']]: (
    request: Fields<Service['methods'][Name]['requestType']>,
  ) => Answer<Service['methods'][Name], Whole<Service['methods'][Name]['responseType']>>;
};

/** Methods that are left out answer `unimplemented`. */
export type ServiceImplementation<Service extends ServiceDefinition> = {
  readonly [Name in keyof Service['methods']]?: (
    request: Whole<Service['methods'][Name]['requestType']>,
    signal: AbortSignal,
  ) => Answer<Service['methods'][Name], Fields<Service['methods'][Name]['responseType']>>;
};

export interface ClientOptions {
  readonly sockets: PluginSockets;
  readonly socket: string;
  readonly timers: { after(delayMs: number, callback: () => void): { cancel(): void } };
  /** Unary calls that take longer end with `deadlineExceeded`. */
  readonly timeoutMs: number;
  /** Ends all calls with `cancelled`. */
  readonly signal: AbortSignal;
}

/** Calls a service at a socket. It holds no connection, so there is nothing to close. */
export function serviceClient<Service extends ServiceDefinition>(
  service: Service,
  options: ClientOptions,
): ServiceClient<Service> {
  const entries = Object.entries(service.methods).map(([key, method]) => {
    async function* call(request: unknown, signal: AbortSignal) {
      const answers = options.sockets.call(
        options.socket,
        pathOf(service, method),
        encode(method.requestType, request),
        signal,
      );
      for await (const answer of answers) yield method.responseType.decode(answer);
    }
    return [
      key,
      (request: unknown) =>
        method.responseStream ? call(request, options.signal) : onlyAnswer((signal) => call(request, signal), options),
    ];
  });
  return Object.fromEntries(entries) as ServiceClient<Service>;
}

/** The methods of a service, as `PluginSockets.serve` takes them. */
export function serviceMethods<Service extends ServiceDefinition>(
  service: Service,
  implementation: ServiceImplementation<Service>,
): PluginMethods {
  const methods: Record<string, PluginMethod> = {};
  for (const [key, method] of Object.entries(service.methods)) {
    const handle = implementation[key] as ((request: unknown, signal: AbortSignal) => unknown) | undefined;
    if (handle === undefined) continue;
    methods[pathOf(service, method)] = async function* (request, signal) {
      const result = handle.call(implementation, method.requestType.decode(request), signal);
      const answers = method.responseStream ? (result as AsyncIterable<unknown>) : [await result];
      for await (const answer of answers) yield encode(method.responseType, answer);
    };
  }
  return methods;
}

async function onlyAnswer(
  call: (signal: AbortSignal) => AsyncIterable<unknown>,
  { timers, timeoutMs, signal }: ClientOptions,
): Promise<unknown> {
  const deadline = new AbortController();
  const timer = timers.after(timeoutMs, () => deadline.abort());
  try {
    let only: unknown;
    for await (const answer of call(AbortSignal.any([signal, deadline.signal]))) only = answer;
    if (only === undefined) throw new GrpcError(GrpcCode.internal, 'the call ended without an answer');
    return only;
  } catch (error) {
    throw deadline.signal.aborted ? new GrpcError(GrpcCode.deadlineExceeded, 'context deadline exceeded') : error;
  } finally {
    timer.cancel();
  }
}

function pathOf(service: ServiceDefinition, method: MethodDefinition): string {
  return `/${service.fullName}/${method.name}`;
}

function encode(type: MessageType, fields: unknown): Uint8Array {
  return type.encode(type.fromPartial(fields)).finish();
}

import { type ArgumentsHost, Catch, type RpcExceptionFilter } from '@nestjs/common';
import { throwError } from 'rxjs';

/** The contexts of the calls whose exception no other filter has caught. */
export const unfilteredCalls = new WeakSet<object>();

/** Lets what a handler threw reach the requester by its own name. */
@Catch()
export class BusErrorFilter implements RpcExceptionFilter {
  /** Nest calls it with what a handler has thrown. */
  catch(exception: unknown, host?: ArgumentsHost): ReturnType<RpcExceptionFilter['catch']> {
    if (host?.getType() !== 'rpc') throw exception;
    unfilteredCalls.add(Object(host.switchToRpc().getContext()));
    // Behind an interceptor, Nest takes a filter that throws for a broken one.
    return throwError(() => exception);
  }
}

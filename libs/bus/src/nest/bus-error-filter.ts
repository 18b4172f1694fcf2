import { Catch, type RpcExceptionFilter } from '@nestjs/common';

/** Lets what a handler threw reach the requester by its own name. */
@Catch()
export class BusErrorFilter implements RpcExceptionFilter {
  /** Nest calls it with what a handler has thrown. */
  catch(exception: unknown): ReturnType<RpcExceptionFilter['catch']> {
    throw exception;
  }
}

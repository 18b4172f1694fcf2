import type { Logger } from '@orrery/runtime';

/** Codes of errors that concern one connection or stream. */
const connectionCodes =
  /^(ECONN(RESET|ABORTED|REFUSED)|EPIPE|ETIMEDOUT|ENOTCONN|E(HOST|NET)UNREACH|ERR_(STREAM|SOCKET|HTTP2?|SSL|TLS)_.*|(HPE|WS_ERR)_.*)$/;

/**
 * Calls `crash` for each uncaught exception and unhandled rejection of this process, except for an `error` event of a socket or server without a listener:
 * that has ended one connection, and is only logged. A rejection is never of that kind, because it has also ended whatever awaited it.
 */
export function onUncaughtError(logger: Logger, crash: (error: unknown) => void): void {
  process.on('unhandledRejection', (error) => crash(error));
  process.on('uncaughtException', (error, origin) => {
    if (origin === 'uncaughtException' && isOfConnection(error)) logger.warn('unhandled connection error', { error });
    else crash(error);
  });
}

function isOfConnection(error: unknown): boolean {
  const { code = '', syscall } = (error ?? {}) as NodeJS.ErrnoException;
  return syscall === 'accept' || connectionCodes.test(code);
}

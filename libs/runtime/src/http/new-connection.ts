import type { Duplex } from 'node:stream';

/**
 * Marks a socket that is already connected as new, for its first HTTP request. Node 26 takes unread bytes on it for a stray response, and destroys it. On a
 * new TLS connection they are the server's handshake or its session tickets. Node has no option for this, and still checks before later requests.
 */
export function asNewConnection<T extends Duplex>(socket: T): T {
  const { _handle: handle } = socket as { _handle?: { hasPendingRead?: () => boolean } | null };
  if (handle?.hasPendingRead === undefined) return socket;
  const once = () => {
    delete handle.hasPendingRead;
    return false;
  };
  Object.defineProperty(handle, 'hasPendingRead', { value: once, configurable: true });
  return socket;
}

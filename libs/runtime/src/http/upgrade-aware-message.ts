import { type IncomingHttpHeaders, IncomingMessage } from 'node:http';

/**
 * The `IncomingMessage` of every server that listens for `upgrade`. A request with a body, or one that offers h2c, is served as an ordinary request:
 * a server may ignore `Upgrade` (RFC 9110, section 7.8). Otherwise Node passes a stream that is no socket.
 * `shouldUpgradeCallback` would do the same, but not for HTTP/2 servers.
 */
export class UpgradeAwareMessage extends IncomingMessage {
  declare private offersUpgrade: boolean | null;

  /** Node sets it before it adds the headers, and reads it after. */
  get upgrade(): boolean {
    return this.offersUpgrade === true && !hasBody(this.headers) && this.headers.upgrade?.toLowerCase() !== 'h2c';
  }

  set upgrade(offered: boolean | null) {
    this.offersUpgrade = offered;
  }
}

function hasBody(headers: IncomingHttpHeaders): boolean {
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > 0;
}

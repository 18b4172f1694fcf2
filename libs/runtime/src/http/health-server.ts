import { createServer, type RequestListener, type Server } from 'node:http';
import { goServerOptions } from './go-limits.ts';

/**
 * For pages that need no credentials and change nothing. Scripts and load balancers check those with bare line feeds, and close their side of the
 * connection after the request. Other servers keep the strict parser, which guards against request smuggling.
 */
export function createHealthServer(listener: RequestListener): Server {
  const server = createServer({ ...goServerOptions, insecureHTTPParser: true }, listener);
  return Object.assign(server, { httpAllowHalfOpen: true });
}

import type { Timers } from '@orrery/runtime';
import type { ClusterAccess } from './cluster-access.ts';
import { HttpsTransport } from './https-transport.driver.ts';
import { RestApiClient, type RestApiClientOptions } from './rest-api-client.ts';

/** Options of an `HttpApiClient`. */
export interface HttpApiClientOptions extends RestApiClientOptions {
  /** Where `HTTPS_PROXY`, `NO_PROXY`, `SSL_CERT_FILE` and their like are read. Default: `process.env`. */
  readonly environment?: NodeJS.ProcessEnv;
}

/** The API over HTTPS: for programs outside the cluster, and against any Kubernetes. `close` ends its connections. */
export class HttpApiClient extends RestApiClient {
  private readonly https: HttpsTransport;

  constructor(access: ClusterAccess, timers: Timers, { environment, ...options }: HttpApiClientOptions = {}) {
    const https = new HttpsTransport(access, environment);
    super(https, timers, options);
    this.https = https;
  }

  /** Closes its connections. */
  close(): void {
    this.https.close();
  }
}

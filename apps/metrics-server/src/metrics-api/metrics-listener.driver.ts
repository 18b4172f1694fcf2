import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { MetricsApi } from '@orrery/api/metrics';
import { toApiError } from '@orrery/api/objects';
import { listenAt } from '@orrery/runtime';
import { goServerOptions, proxiedHeaderBytesMax, serverCloser } from '@orrery/runtime/http';
import { modernCiphers, onFreePort } from '@orrery/service';
import type { MetricsServerConfig } from '../metrics-server-config.ts';

/** HTTPS for the API server alone, which has checked its client's rights. */
export class MetricsListener {
  private readonly server: Server;
  readonly stop: () => Promise<void>;

  constructor(
    private readonly config: MetricsServerConfig,
    private readonly api: MetricsApi,
  ) {
    const tls = { ...secureContext(config), requestCert: true, rejectUnauthorized: true };
    this.server = createServer(
      { ...goServerOptions, ...tls, maxHeaderSize: proxiedHeaderBytesMax },
      (request, response) => void this.answer(request, response),
    );
    this.stop = serverCloser(this.server);
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  start(): Promise<void> {
    const { address, bindAddress = address, ports } = this.config;
    return onFreePort(ports, (port) => listenAt(this.server, { bindAddress, port }));
  }

  renewCertificates(config: MetricsServerConfig): void {
    this.server.setSecureContext(secureContext(config));
  }

  private async answer({ method = '', url = '', headers }: IncomingMessage, response: ServerResponse): Promise<void> {
    const send = (code: number, body: object) =>
      response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    try {
      send(200, await this.api.answer(method, new URL(url, 'https://metrics'), headers.accept));
    } catch (error) {
      const { status } = toApiError(error);
      send(status.code ?? 500, status);
    }
  }
}

function secureContext({ keyPair, frontProxyAuthority }: MetricsServerConfig) {
  return { cert: keyPair.certificate, key: keyPair.key, ca: frontProxyAuthority, ciphers: modernCiphers };
}

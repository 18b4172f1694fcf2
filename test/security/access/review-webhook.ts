import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { CertificateAuthority } from '@orrery/certificates';

/** What the webhook answers: the `status` of the review, an HTTP status, any other text, or nothing at all. */
export type ReviewAnswer = Readonly<Record<string, unknown>> | number | string | 'silence';

export interface AskedReview {
  readonly url: string;
  /** Common name of the client's certificate. */
  readonly client: string;
  // biome-ignore lint/suspicious/noExplicitAny: tests look into reviews of all kinds and versions
  readonly review: any;
}

/** A service of somebody else that answers reviews (`SubjectAccessReview`, `TokenReview`): HTTPS on loopback, for clients with a certificate. */
export class ReviewWebhook {
  readonly asked: AskedReview[] = [];
  /** Connections that clients have opened. */
  connections = 0;
  answer: (asked: AskedReview) => ReviewAnswer = () => ({});

  private constructor(
    private readonly server: Server,
    /** The file that leads to it. */
    readonly kubeconfig: string,
  ) {}

  /** `path`: where reviews are posted. */
  static async start(path: string): Promise<ReviewWebhook> {
    const authority = await CertificateAuthority.create('webhook-authority');
    const { certificate, key } = await authority.issue({ commonName: 'webhook', names: ['127.0.0.1'] });
    const client = await authority.issue({ commonName: 'api-server' });
    const ca = authority.keyPair.certificate;
    const server = createServer({ cert: certificate, key, ca, requestCert: true });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const inBase64 = (pem: string): string => Buffer.from(pem).toString('base64');
    const kubeconfig = `current-context: webhook
contexts: [{name: webhook, context: {cluster: remote, user: api-server}}]
clusters:
- name: remote
  cluster:
    server: https://127.0.0.1:${(server.address() as AddressInfo).port}${path}
    certificate-authority-data: ${inBase64(ca)}
users:
- name: api-server
  user: {client-certificate-data: ${inBase64(client.certificate)}, client-key-data: ${inBase64(client.key)}}
`;
    const webhook = new ReviewWebhook(server, kubeconfig);
    server.on('secureConnection', () => {
      webhook.connections += 1;
    });
    server.on('request', async (request, response) => {
      const review = JSON.parse(Buffer.concat(await request.toArray()).toString('utf8'));
      const { CN } = (request.socket as TLSSocket).getPeerCertificate().subject;
      const asked = { url: request.url ?? '', client: String(CN), review };
      webhook.asked.push(asked);
      const answer = webhook.answer(asked);
      if (answer === 'silence') return;
      if (typeof answer === 'number') response.writeHead(answer).end('busy');
      else response.end(typeof answer === 'string' ? answer : JSON.stringify({ ...review, status: answer }));
    });
    return webhook;
  }

  /** The reviews that came since the last call. */
  take(): AskedReview[] {
    return this.asked.splice(0);
  }

  /** As any server does with connections that have been idle for a while. */
  closeIdleConnections(): void {
    this.server.closeIdleConnections();
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}

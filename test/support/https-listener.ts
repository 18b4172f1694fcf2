import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { CertificateAuthority } from '@orrery/certificates';

/** A server that listens already, and the authority of its certificate in base64, as registrations have it. */
interface Listening {
  readonly server: Server;
  readonly caBundle: string;
  /** The server's own certificate in its place. */
  readonly ownBundle: string;
}

/** A server of somebody else on loopback: HTTPS with a certificate of its own authority. */
export class HttpsListener {
  protected readonly server: Server;
  readonly caBundle: string;
  readonly ownBundle: string;

  protected constructor({ server, caBundle, ownBundle }: Listening) {
    this.server = server;
    this.caBundle = caBundle;
    this.ownBundle = ownBundle;
  }

  /** `clientAuthority`: PEM of who signs the certificates of clients; others are let in as well, and known to be others. */
  protected static async listen(name: string, clientAuthority: string): Promise<Listening> {
    const authority = await CertificateAuthority.create('extension');
    const { certificate, key } = await authority.issue({ commonName: name, names: [name] });
    const clients = { ca: clientAuthority, requestCert: true, rejectUnauthorized: false };
    const server = createServer({ cert: certificate, key, ...clients });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const inBase64 = (pem: string) => Buffer.from(pem).toString('base64');
    return { server, caBundle: inBase64(authority.keyPair.certificate), ownBundle: inBase64(certificate) };
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}

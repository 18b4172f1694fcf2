import { X509Certificate } from 'node:crypto';
import type { Clock, Milliseconds } from '@orrery/runtime';
import type { MetricsRegistry } from '@orrery/service';
import type { PresentedCertificate } from '../authentication/certificates/presented-certificate.ts';

/** Upstream's: from now to about a year. */
const buckets = [0, 0.5, 1, 2, 6, 12, 24, 48, 96, 168, 720, 2160, 4320, 8640].map((hours) => hours * 3600);

/** Records how long the client certificates of requests remain valid. */
export class ClientCertificateMetrics {
  private readonly remaining;
  /** A connection presents the same object with each request. */
  private readonly expiries = new WeakMap<PresentedCertificate, Milliseconds>();

  /** `clock` is the real one, as for certificates everywhere. */
  constructor(
    registry: MetricsRegistry,
    private readonly clock: Clock,
  ) {
    const help = 'Distribution of the remaining lifetime on the certificate used to authenticate a request.';
    this.remaining = registry.histogram({ name: 'apiserver_client_certificate_expiration_seconds', help, buckets });
  }

  presented(certificate: PresentedCertificate): void {
    const [own] = certificate.chain;
    if (own === undefined) return;
    const expiry = this.expiries.getOrInsertComputed(certificate, () => new X509Certificate(own).validToDate.getTime());
    this.remaining.of().observe((expiry - this.clock.now()) / 1_000);
  }
}

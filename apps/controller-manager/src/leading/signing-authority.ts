import { CertificateAuthority } from '@orrery/certificates';
import type { Host } from '@orrery/runtime';
import type { CertificateHolder } from '@orrery/service';
import type { ControllerManagerConfig } from '../config/controller-manager-config.ts';

type SigningConfig = Pick<ControllerManagerConfig, 'clusterSigning'>;

/** The CA that signs CSRs. Running controllers use a renewed one at once. */
export class SigningAuthority implements CertificateHolder<SigningConfig> {
  current: CertificateAuthority | undefined;

  constructor(
    config: SigningConfig,
    private readonly host: Host,
  ) {
    this.renewCertificates(config);
  }

  renewCertificates({ clusterSigning }: SigningConfig): void {
    this.current = clusterSigning && CertificateAuthority.load(clusterSigning, this.host.clock);
  }
}

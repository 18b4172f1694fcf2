import { isDeepStrictEqual } from 'node:util';
import { type Disk, type Host, holdTime, type Milliseconds, type Timer } from '@orrery/runtime';
import type { ClusterCertificates } from '@orrery/service';
import { kubeconfig } from '../kubeconfig/kubeconfig.ts';
import { type CertificateNames, ensureClusterCertificates } from './cluster-certificates.ts';

const checkInterval: Milliseconds = 86_400_000;

export interface CertificateKeeperParts {
  /** The data folder. */
  readonly disk: Disk;
  readonly host: Pick<Host, 'clock' | 'timers' | 'logger'>;
  /** Asked each time: machines change their names and addresses. */
  readonly names: () => CertificateNames;
  /** Where people reach the API on this machine. */
  readonly apiPort: number;
}

/** Keeps the certificates of a cluster valid, and those in the files that people reach it with. */
export class CertificateKeeper {
  private current: ClusterCertificates | undefined;
  private timer: Timer | undefined;

  constructor(private readonly parts: CertificateKeeperParts) {}

  /** The certificates that the cluster is to have now; what is missing, due or made for other names is made anew. */
  async ensure(): Promise<ClusterCertificates> {
    const { disk, host } = this.parts;
    const names = this.parts.names();
    const certificates = await ensureClusterCertificates(disk, names, host.clock);
    // People may have changed their kubeconfig: a running cluster replaces it only for a reason.
    if (!isDeepStrictEqual(certificates, this.current)) await this.writeFiles(certificates, names.etcd !== undefined);
    this.current = certificates;
    return certificates;
  }

  /** Looks each day what is due. `handOut` gives the certificates to all who use them; where it fails, it is called again a day later. */
  start(handOut: (certificates: ClusterCertificates) => Promise<void>): void {
    const { timers, logger } = this.parts.host;
    const renew = async (): Promise<void> => {
      try {
        await handOut(await this.ensure());
      } catch (error) {
        logger.error('certificates not renewed, trying again in a day', { error });
      }
    };
    this.timer = timers.every(checkInterval, () => void holdTime(timers, renew()));
  }

  stop(): void {
    this.timer?.cancel();
  }

  private async writeFiles({ authority, admin, etcd }: ClusterCertificates, isEtcdServed: boolean): Promise<void> {
    const { disk, apiPort } = this.parts;
    const content = kubeconfig({
      cluster: 'orrery',
      server: `https://127.0.0.1:${apiPort}`,
      certificateAuthority: authority.certificate,
      user: 'kubernetes-admin',
      ...admin,
    });
    await disk.writeFile('kubeconfig', Buffer.from(content));
    if (etcd === undefined || !isEtcdServed) return;
    // What `etcdctl` takes as `--cacert`, `--cert` and `--key`.
    await disk.writeFile('etcd/ca.crt', Buffer.from(etcd.authority.certificate));
    await disk.writeFile('etcd/client.crt', Buffer.from(etcd.client.certificate));
    await disk.writeFile('etcd/client.key', Buffer.from(etcd.client.key));
  }
}

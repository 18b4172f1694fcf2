import { resolve } from 'node:path';
import type { PersistentVolumeClaim, Pod } from '@orrery/api/objects';
import { eventually } from '../../support/eventually.ts';
import { repository } from '../../support/orrery-command.ts';
import type { Host } from '../harness/host.ts';
import type { HostCluster } from '../harness/host-cluster.ts';

/** Another file needs the same names: the Deployments `web` and `db`, the PVC `db` at /data, and the Service and Ingress `web`. */
const manifest = resolve(repository, process.env.ORRERY_APPLICATION ?? 'k8s-manifests/examples/shop.yaml');

/** The application on a cluster's workers. */
export class Shop {
  private readonly cluster: HostCluster;
  private readonly client: Host;

  constructor(cluster: HostCluster) {
    this.cluster = cluster;
    this.client = cluster.client;
  }

  async deploy(): Promise<void> {
    await this.labelWorkers();
    await this.client.kubectl('apply', '-f', manifest);
    await eventually('the volume takes a file', async () => {
      await this.client.inPod('deployment/db', 'echo kept > /data/mark; sync /data/mark /data');
      return true;
    });
    await this.untilServing();
  }

  /** Resolves when the volume has its file, the web servers are on different hosts, and their load balancer responds. */
  async untilServing(): Promise<void> {
    await eventually(
      'the volume has its file',
      async () => (await this.client.inPod('deployment/db', 'cat /data/mark')) === 'kept',
    );
    await eventually('a web server is Ready on each worker', () => this.spreadWebServers());
    await this.client.fetch(`http://${await this.addressOf('service')}/`);
  }

  /** A volume is lost with its host's disk, so its claim is made anew. */
  async repairAfterReplacing(host: Host): Promise<void> {
    const claim: PersistentVolumeClaim = JSON.parse(await this.client.kubectl('get', 'pvc/db', '-o=json'));
    if (claim.metadata.annotations?.['volume.kubernetes.io/selected-node'] !== host.nodeName)
      return this.labelWorkers();
    await this.client.kubectl('delete', 'deployment/db', 'pvc/db');
    await this.deploy();
  }

  async addressOf(kind: 'service' | 'ingress'): Promise<string> {
    const read = () => this.client.kubectl('get', kind, 'web', '-o=jsonpath={.status.loadBalancer.ingress[0].ip}');
    await eventually(`the ${kind} has an address`, async () => (await read()) !== '');
    return read();
  }

  private async labelWorkers(): Promise<void> {
    const workers = this.cluster.members.filter((host) => this.cluster.roleOf(host) === 'worker');
    await this.client.kubectl(
      'label',
      '--overwrite',
      'nodes',
      ...workers.map(({ nodeName }) => nodeName),
      'role=worker',
    );
  }

  /** Kubernetes moves no pod to a new node, so this deletes one of two that share a host, as a descheduler would. */
  private async spreadWebServers(): Promise<boolean> {
    const { items }: { items: Pod[] } = JSON.parse(await this.client.kubectl('get', 'pods', '-l=app=web', '-o=json'));
    const [one, other] = items.filter(
      ({ metadata, status }) =>
        !metadata.deletionTimestamp && status.conditions?.some((it) => it.type === 'Ready' && it.status === 'True'),
    );
    if (one === undefined || other === undefined) return false;
    if (one.spec.nodeName !== other.spec.nodeName) return true;
    await this.client.kubectl('delete', 'pod', other.metadata.name);
    return false;
  }
}

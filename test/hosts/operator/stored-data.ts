import { eventually } from '../../support/eventually.ts';
import { webPod } from '../../support/web.fixture.ts';
import type { Host } from '../harness/host.ts';
import type { HostCluster } from '../harness/host-cluster.ts';

const word = 'a-word-that-only-secrets-have';
const encoded = Buffer.from(word).toString('base64');
/** Outside the data directory, and mounted below it. */
const hostDirectory = '/var/lib/kept';

/** Secrets, and files in a PVC of one worker and in a hostPath of each host. */
export class StoredData {
  private count = 0;
  private readonly cluster: HostCluster;

  constructor(cluster: HostCluster) {
    this.cluster = cluster;
  }

  async create(worker: Host): Promise<void> {
    const { client, network } = this.cluster;
    for (const host of network.hosts)
      await host.shell('mkdir -p $1/part; echo kept > $1/part/file; sync -f $1/part', hostDirectory);
    const storage = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Mi' } } };
    const claimed = { nodeName: undefined, nodeSelector: { 'kubernetes.io/hostname': worker.nodeName } };
    const podOf = (name: string, source: object, place: object = {}) =>
      webPod(
        name,
        '',
        { volumes: [{ name: 'data', ...source }], ...place },
        { volumeMounts: [{ name: 'data', mountPath: '/data', subPath: 'part' }] },
      );
    const workload = (kind: string, name: string, template: object) => ({
      apiVersion: 'apps/v1',
      kind,
      metadata: { name },
      spec: { selector: { matchLabels: { app: name } }, template },
    });
    await client.apply(
      { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'files' }, spec: storage },
      workload('StatefulSet', 'files', podOf('files', { persistentVolumeClaim: { claimName: 'files' } }, claimed)),
      workload('DaemonSet', 'mounts', podOf('mounts', { hostPath: { path: hostDirectory } })),
    );
  }

  /** One more Secret through this server, and one more file. */
  async add(server: Host): Promise<void> {
    const number = ++this.count;
    await server.kubectl('create', 'secret', 'generic', `word-${number}`, `--from-literal=word=${word}`);
    await this.inVolume(`echo ${number} > /data/${number}; sync /data/${number} /data`);
  }

  rewriteSecrets(server: Host): Promise<string> {
    return server.shell('kubectl get secrets --all-namespaces -o json | kubectl replace --validate=false -f -');
  }

  /** Throws unless all is there, and no host's disk has a Secret in plain text. */
  async verify(): Promise<void> {
    const { servers, network } = this.cluster;
    const numbers = Array.from({ length: this.count }, (_, index) => index + 1);
    for (const server of servers) {
      const read = await server.kubectl('get', 'secrets', '-o=jsonpath={.items[*].data.word}');
      demand(`the Secrets on ${server.name}`, read, numbers.map(() => encoded).join(' '));
    }
    demand("the PVC's files", await this.inVolume('cat /data/* | sort -n'), numbers.join('\n'));
    for (const host of network.hosts) {
      demand(`the hostPath of ${host.name}`, await host.shell('cat $1/part/file', hostDirectory), 'kept');
      const search =
        'find . -xdev -type f -not -path "*/images/*" -not -path "./.kube/*" -print0 | xargs -0 grep -lsF -e "$1" -e "$2" || true';
      demand(`files with a Secret on ${host.name}`, await host.shell(search, word, encoded), '');
    }
  }

  private async inVolume(script: string): Promise<string> {
    let output = '';
    await eventually('the pod with the PVC runs a command', async () => {
      output = await this.cluster.client.inPod('files-0', script);
      return true;
    });
    return output;
  }
}

function demand(what: string, actual: string, expected: string): void {
  if (actual !== expected) throw new Error(`${what}: ${JSON.stringify(actual)} instead of ${JSON.stringify(expected)}`);
}

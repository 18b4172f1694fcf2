import { createHash } from 'node:crypto';
import type { Host } from '../harness/host.ts';

const keyOf = (number: number) => ({
  name: `key-${number}`,
  secret: createHash('sha256').update(String(number)).digest('base64'),
});

/** The operator's files of the cluster. Each edition has its own, because the API server reloads one that is edited. */
export class Specification {
  /** The first one encrypts. */
  keys = [1];
  hasAdmissionPlugin = false;
  private edition = 0;
  private readonly service: string;
  private readonly shared: object;

  constructor(service: string, shared: object) {
    this.shared = shared;
    this.service = service;
  }

  /** Whether the next round of the rotation drops a key. */
  get hasOldKey(): boolean {
    const [first = 0, second = first] = this.keys;
    return second < first;
  }

  /** One round of upstream's procedure: add a key, put it first, or drop the old one. */
  rotate(): void {
    const [first = 0, second] = this.keys;
    if (second === undefined) this.keys = [first, first + 1];
    else this.keys = this.hasOldKey ? [first] : [second, first];
  }

  /** Resolves with the file's name. */
  async writeTo(host: Host, keys = this.keys): Promise<string> {
    const [file, keyFile] = [`cluster-${++this.edition}.json`, `keys-${this.edition}.json`];
    const encryption = {
      apiVersion: 'apiserver.config.k8s.io/v1',
      kind: 'EncryptionConfiguration',
      resources: [{ resources: ['secrets'], providers: [{ aescbc: { keys: keys.map(keyOf) } }] }],
    };
    const spec = {
      apiVersion: 'orrery.dev/v1',
      kind: 'Cluster',
      ...this.shared,
      encryptionProviderConfig: keyFile,
      userServices: [this.service],
      without: ['dashboard', 'log-collector', 'metrics-server'],
      ...(this.hasAdmissionPlugin && { enableAdmissionPlugins: ['DenyServiceExternalIPs'] }),
    };
    const script = 'echo "$1" > "$2"; echo "$3" > "$4"; sync -f "$2"';
    await host.shell(script, JSON.stringify(spec), file, JSON.stringify(encryption), keyFile);
    return file;
  }
}

import { createHash } from 'node:crypto';
import { storedReleaseChoice } from '@orrery/api/basics';
import { decodeSnapshot, encodeSnapshot, type Snapshot } from '@orrery/control';
import { type ImportOptions, planImport } from '@orrery/control/import';
import { readUnpackedDump } from '@orrery/manifests';
import type { TestClusterOptions } from './test-cluster-options.ts';

/** All objects of a cluster and its time, for `cluster.restore` and `startCluster({ from })`. It never changes. */
export class ClusterSnapshot {
  /** `options`: the defaults of a cluster that starts from it. */
  constructor(
    /** The saved objects and time. */
    readonly content: Snapshot,
    /** The defaults of a cluster that starts from it. */
    readonly options: TestClusterOptions,
  ) {}

  /** Reads `toBytes()`, or a file that `orrery snapshot save` wrote. Clusters from it have `addOns`, like `orrery up`. Throws `SnapshotError`. */
  static fromBytes(bytes: Uint8Array): ClusterSnapshot {
    const content = decodeSnapshot(bytes, 'the data');
    const { kubernetesVersion: version, featureGates } = storedReleaseChoice(content);
    return new ClusterSnapshot(content, { addOns: true, version, featureGates });
  }

  /** A simulated copy of the cluster in a file or directory that `orrery import` takes, other than an archive. Throws `ManifestError` and `ImportError`. */
  static fromDump(path: string, options?: ImportOptions): ClusterSnapshot {
    const dump = readUnpackedDump(path);
    const { snapshot } = planImport(dump.sources, options, dump);
    const [version, featureGates] = [snapshot.kubernetesVersion, options?.featureGates];
    return new ClusterSnapshot(snapshot, { simulatedBackends: 'auto', version, featureGates });
  }

  /** The content of a snapshot file, without `options`. Secrets are in plain text. */
  toBytes(): Uint8Array {
    return encodeSnapshot(this.content);
  }
}

/** The same for equal contents. */
export function digestOf({ content }: ClusterSnapshot): string {
  return content.objects.reduce((hash, { value }) => hash.update(value), createHash('sha256')).digest('hex');
}

import type { ReleaseChoice } from '@orrery/api/objects';
import type { KeyPair } from '@orrery/certificates';
import type { Milliseconds } from '@orrery/runtime';
import type { LocalPodAccess, MonitoringConfig, TracingConfig } from '@orrery/service';

export interface ControllerManagerConfig extends ReleaseChoice {
  /** As kube-controller-manager's `--controllers`: `*` for all, `name` for one, `-name` for all but one. Default: all. */
  readonly controllers?: readonly string[];
  /** Exports spans over OTLP. Default: none are recorded. */
  readonly tracing?: TracingConfig;
  /** Range of pod addresses; each node gets a /24 of it. */
  readonly clusterCidr: string;
  /** PEM, published in every namespace as `kube-root-ca.crt`. */
  readonly certificateAuthority: string;
  /**
   * Signs approved certificate requests, as with upstream's `--cluster-signing-cert-file` and `--cluster-signing-key-file`. Default: they wait for somebody else.
   */
  readonly clusterSigning?: KeyPair;
  /** PEM of the private key that signs service account tokens: with it, Secrets of that type get theirs. Default: they wait for somebody else. */
  readonly serviceAccountKey?: string;
  /** Tokens that old releases have made for every account go when nobody has used them for so long. Default: a year. */
  readonly legacyTokenCleanUpPeriodMs?: Milliseconds;
  /** So many ended pods are kept for people to look at; beyond it evicted ones go, then the oldest. 0: all are kept. Default 12,500. */
  readonly terminatedPodGcThreshold?: number;
  /** How long a deleted namespace keeps its content, so that clients can still delete it themselves. Default: 5 s, as upstream; 0 in `startCluster()` and envtest. */
  readonly namespaceDeletionGracePeriodMs?: Milliseconds;
  /** With several instances only the holder of the Lease works. */
  readonly leaderElect: boolean;
  /** Path of a kubeconfig: the controllers keep that cluster, which may be any Kubernetes, over HTTPS. Default: the cluster that this service is part of. */
  readonly kubeconfig?: string;
  /** Set by the launcher in a single-process cluster: which images run a local binary. */
  readonly localPods?: Pick<LocalPodAccess, 'isMapped' | 'hasMappings' | 'hasImages'>;
  /** Serves `/metrics`, `/healthz` and `/configz`. Default: nothing listens. */
  readonly monitoring?: MonitoringConfig;
}

import type { KeyPair } from '@orrery/certificates';

export type { KeyPair } from '@orrery/certificates';

/** All keys of a cluster. Kept in the data folder, so that a kubeconfig stays valid when the cluster starts again. */
export interface ClusterCertificates {
  readonly authority: KeyPair;
  readonly apiserver: KeyPair;
  /** With this the API server calls kubelets, which ask it what `kubeletClientName` may do. */
  readonly apiserverToKubelet: KeyPair;
  /** Signs what extension API servers take as proof that a request comes from the API server; nothing else, so that no user can pass for it. */
  readonly frontProxyAuthority: KeyPair;
  /** With this the API server calls extension API servers. */
  readonly frontProxy: KeyPair;
  readonly admin: KeyPair;
  readonly kubelets: Readonly<Record<string, KeyPair>>;
  /** PEM of the private key that signs service account tokens. */
  readonly serviceAccountKey: string;
  /** With this scheduler and controller manager serve their metrics, where they do. */
  readonly monitoring?: KeyPair;
  /** With this the metrics server serves and calls kubelets, where it runs. */
  readonly metricsServer?: KeyPair;
  /** Of storage's etcd API, where it was asked for: an authority of its own, because whoever it signs may read and write everything. */
  readonly etcd?: ServerCertificates;
  /** Signs only the webhooks of users' services, in a cluster with several servers. */
  readonly webhookAuthority?: KeyPair;
  /** Of the broker and all services, where they speak over a NATS server. */
  readonly broker?: ServerCertificates;
}

/** Of one server and its clients, with an authority that signs nothing else. */
export interface ServerCertificates {
  readonly authority: KeyPair;
  readonly server: KeyPair;
  readonly client: KeyPair;
}

/** The common name of `ClusterCertificates.apiserverToKubelet`: a user with a role, as kubeadm has it. */
export const kubeletClientName = 'kube-apiserver-kubelet-client';
/** The common name of `ClusterCertificates.frontProxy`. */
export const frontProxyName = 'front-proxy-client';
/** The common name of `ClusterCertificates.metricsServer`. */
export const metricsServerUser = 'system:orrery-metrics-server';

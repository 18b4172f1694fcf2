import type { ReleaseChoice } from '@orrery/api/objects';
import type { KeyPair, PortRange } from '@orrery/service';

/** Certificates and keys are PEM. */
export interface MetricsServerConfig extends ReleaseChoice {
  /** IPv4, not loopback: where it listens, on a free port, and where the API server finds it. */
  readonly address: string;
  /** IPv4 address to listen on. Default: `address`. */
  readonly bindAddress?: string;
  /** It listens on the first free port of this range. Default: on an ephemeral one. */
  readonly ports?: PortRange;
  /** A client's, for kubelets. It serves with it too: the API server does not check that. */
  readonly keyPair: KeyPair;
  readonly kubeletAuthority: string;
  /** Has signed the API server's certificate as a proxy. No other client is let in. */
  readonly frontProxyAuthority: string;
  /** The node of this server, where each of several servers runs an instance with its own EndpointSlice. Default: this is the only instance. */
  readonly serverNode?: string;
  /** Path of a kubeconfig: the service works for that cluster, which may be any Kubernetes, over HTTPS. Default: the cluster that it is part of. */
  readonly kubeconfig?: string;
}

import type { ReleaseChoice } from '@orrery/api';
import type { ApiRights, LocalPodAccess, SimulatedBackendMode, TracingConfig } from '@orrery/service';
import type { AdmissionSelection } from '../admission/plugin-selection.ts';
import type { AuditBackendsConfig } from '../audit/audit-backends.ts';
import type { AuditPolicy } from '../audit/audit-policy.ts';
import type { AuthenticationConfig } from '../authentication/authentication-config.ts';
import type { AbacRule } from '../authorization/abac/abac-policy.ts';
import type { RequestInterceptor } from '../client-faults/request-interceptor.ts';
import type { EncryptionConfig } from '../encryption/encryption.ts';
import type { EtcdConfig } from '../storage/etcd/etcd-config.ts';
import type { LocalEtcd } from '../storage/etcd/local-etcd.ts';
import type { LocalWebhooks } from '../webhooks/local-webhooks.ts';

/** Configuration of one API server. All keys and certificates are PEM texts, never paths. */
export interface ApiServerConfig extends ReleaseChoice {
  /** Without it only the bus face exists. */
  readonly https?: HttpsConfig;
  /** The IP address under which nodes and pods reach the HTTPS port: the endpoint of `default/kubernetes`. */
  readonly advertiseAddress: string;
  /** `lease`: `default/kubernetes` lists every API server with this setting, all on one port. Default: only the one that started last. */
  readonly endpointReconciler?: 'lease';
  /** With `lease`, on one of several servers: kube-proxy probes the API's endpoints, and a server without a Lease loses its built-in services' EndpointSlices. */
  readonly hasPeerServers?: boolean;
  /** Connects to pods through their kubelets, which need `tunnelsToPods`. Default false: directly. */
  readonly dialsThroughKubelets?: boolean;
  /**
   * CIDR of the pods of a cluster whose containers are simulated. Nothing has their addresses, nor `advertiseAddress`: whoever asks for a connection
   * to them hears that there is no route. Default: pods are real.
   */
  readonly simulatedPodCidr?: string;
  /** How webhooks and APIServices behave whose pods are simulated. Default `unreachable`. */
  readonly simulatedBackends?: SimulatedBackendMode;
  /** Serves `metrics.k8s.io` from the simulated kubelets on the bus, unless an APIService or a CRD replaces it. Default false. */
  readonly simulatedMetrics?: boolean;
  /** With simulated pods: creates the CRD of SimulatedPodRules. Default: rules apply once somebody else has. */
  readonly installsPodRules?: boolean;
  /** Annotates new pods that look like operators, for the kubelets' `runChecks`. Default: where pods are simulated. */
  readonly marksOperators?: boolean;
  /** Serves `control.orrery.dev`, to which the cluster's launcher responds. Default false. */
  readonly controlApi?: boolean;
  readonly serviceAccount: ServiceAccountConfig;
  /** The Unix socket of an external signer of ServiceAccount tokens. Only its keys are then trusted. */
  readonly serviceAccountSigningEndpoint?: string;
  /** More ways to authenticate than client certificates and service account tokens, which are always there. */
  readonly authentication?: AuthenticationConfig;
  readonly authorization?: AuthorizationConfig;
  /** Webhooks that are called without a socket; only a test cluster has any. */
  readonly localWebhooks?: LocalWebhooks;
  /** The pods that run a local binary; only a cluster in one process has any. */
  readonly localPods?: LocalPodAccess;
  /** Only a cluster of `orrery explore` has one. */
  readonly interceptor?: RequestInterceptor;
  /**
   * CIDR of cluster IPs, or one of each family (`10.96.0.0/12,fd00::/108`): the first is the family of a Service that asks for none, and its first
   * address is the API's own.
   */
  readonly serviceCidr: string;
  /** Inclusive. */
  readonly nodePortRange: { readonly from: number; readonly to: number };
  /** Which APIs are served, as upstream's `--runtime-config`: `api/beta=true`, `resource.k8s.io/v1beta1=false`. Default: stable versions. */
  readonly runtimeConfig?: readonly string[];
  /** How the API server identifies itself to kubelets; without it logs and exec answer 503. */
  readonly kubelet?: KubeletClientConfig;
  /** Admission plugins that run, or do not, other than by default. */
  readonly admission?: AdmissionSelection;
  /** The namespace `default` may be deleted, as `testReconciler` does. Default false. */
  readonly deletesDefaultNamespace?: boolean;
  /** Which requests are written down, and where. Default: none. */
  readonly audit?: AuditConfig;
  /** Stores the cause of each request's write with it, for `orrery why`. Default true. */
  readonly recordsCauses?: boolean;
  /** Hands written objects to the other services of its process by reference. Default: true in a single-process cluster. */
  readonly sharesObjects?: boolean;
  /** Exports spans over OTLP. Default: none are recorded. */
  readonly tracing?: TracingConfig;
  /** How objects are encrypted where they are kept. Default: not at all. */
  readonly encryption?: EncryptionConfig;
  /** How the API server identifies itself to extension API servers; without it those take every request for an anonymous one. */
  readonly proxyClient?: ProxyClientConfig;
  /** A cluster of etcd v3 that keeps the objects; without it Orrery's own storage service does. */
  readonly etcd?: EtcdConfig;
  /** Takes the requests to `etcd` while it is open; only envtest has one. */
  readonly localEtcd?: LocalEtcd;
  /** What services may do that upstream does not have, by user. */
  readonly componentRights?: Readonly<Record<string, ApiRights>>;
  /** The cluster's certificate authority, handed to pods as `kube-root-ca.crt`. */
  readonly certificateAuthority: string;
}

/** What decides besides roles: masters and the cluster's own services are always known. */
export interface AuthorizationConfig {
  /** The rules of a policy file (`--authorization-policy-file`). */
  readonly abac?: readonly AbacRule[];
  /**
   * Path on the machine of an `AuthorizationConfiguration` (`--authorization-config`), which says who decides and in which order; changes of the file
   * are taken up. Default: nodes, roles, and the rules of `abac`.
   */
  readonly configurationFile?: string;
  /** Such a document itself, in place of `configurationFile`. */
  readonly configuration?: object;
}

export interface AuditConfig extends AuditBackendsConfig {
  readonly policy: AuditPolicy;
}

export interface HttpsConfig {
  /** One address, or several with commas between them. */
  readonly bindAddress: string;
  /** 0 takes a free port. */
  readonly port: number;
  readonly certificate: string;
  readonly key: string;
  readonly clientCertificateAuthority: string;
  /** Of authenticating proxies. */
  readonly proxyCertificateAuthority?: string;
  /** A second port on loopback, for pods that do not trust `certificate`. It is not renewed. Default: none. */
  readonly podListener?: Pick<HttpsConfig, 'port' | 'certificate' | 'key'> | undefined;
  /** The port that `default/kubernetes` names in place of `port`, unless it is taken. Nothing listens without `bindAddress`, for simulated pods. */
  readonly endpoint?: { readonly port: number; readonly bindAddress?: string };
}

export interface ServiceAccountConfig {
  /** ES256 or RS256 private key (PKCS #8 or SEC 1). */
  readonly privateKey: string;
  readonly issuer: string;
}

export interface KubeletClientConfig {
  readonly certificate: string;
  readonly key: string;
  readonly certificateAuthority: string;
}

export interface ProxyClientConfig {
  readonly certificate: string;
  readonly key: string;
  /** Who signed `certificate`: what extension API servers are told to believe. */
  readonly certificateAuthority: string;
  /** The common name in `certificate`. */
  readonly commonName: string;
}

import {
  APIService,
  type ApiObject,
  CustomResourceDefinition,
  isConflict,
  isNotFound,
  keyText,
  MutatingWebhookConfiguration,
  type ObjectKey,
  Pod,
  type ResourceType,
  Secret,
  ValidatingWebhookConfiguration,
} from '@orrery/api/objects';
import type { EventRecorder, Informer, Informers } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler } from '@orrery/controller';
import { errorMessage, type Host, type Milliseconds, type Timer } from '@orrery/runtime';
import type { ControllerManagerConfig } from '../config/controller-manager-config.ts';
import type { GraphNode } from '../object-graph/graph-node.ts';
import type { ObjectGraph } from '../object-graph/object-graph.ts';
import { certManagerAccount } from './cert-manager-account.ts';
import { certManagerGroup, certManagerLease } from './cert-manager-kinds.ts';
import { isCertManagerController, simulatedInstallation } from './installation.ts';
import type { Pass } from './pass.ts';
import { runPass } from './run-pass.ts';

/** The only key: issuers, Certificates and injections depend on each other, and are few. */
const everything: ObjectKey = { namespace: '', name: 'cert-manager' };
const injectables: readonly ResourceType<ApiObject>[] = [
  MutatingWebhookConfiguration,
  ValidatingWebhookConfiguration,
  CustomResourceDefinition,
  APIService,
];
/** Node's timers cannot wait for 60 days. */
const renewalDelayMax: Milliseconds = 86_400_000;

/** Does the work of a simulated cert-manager for self-signed and CA issuers, and that of its CA injector. See ADR 0079. */
@Reconciler({
  name: certManagerAccount.controller,
  retryDelayMax: 10_000,
})
export class SimulatedCertificateReconciler {
  private readonly pods: Informer<Pod>;
  /** The Secrets that the last pass has looked for. */
  private readonly secrets = new Set<string>();
  private wake = (): void => {};
  private renewal: Timer | undefined;
  /** Of the last pass. */
  private warnings: ReadonlySet<string> = new Set();

  constructor(
    informers: Informers,
    private readonly graph: Pick<ObjectGraph, 'onChange' | 'onKnown' | 'resourceOfKind'>,
    private readonly events: EventRecorder,
    private readonly host: Pick<Host, 'clock' | 'timers' | 'real'>,
    private readonly config: Pick<ControllerManagerConfig, 'certificateAuthority' | 'localPods'>,
  ) {
    this.pods = informers.for(Pod);
  }

  /** Changes come from the object graph, so a cluster without the CRDs pays for no further informer and no run. */
  start(enqueue: (key: ObjectKey) => void, signal: AbortSignal): void {
    this.wake = () => {
      if (this.graph.resourceOfKind(certManagerGroup, 'Certificate')) enqueue(everything);
    };
    this.graph.onKnown(({ group }) => group === certManagerGroup && this.wake(), signal);
    this.graph.onChange(
      ({ previous, current }) => isRelevant(current ?? previous, this.secrets) && this.wake(),
      signal,
    );
    let hadMappings = false;
    const ofPods = this.pods.onChange(({ previous, current }) => {
      const hasMappings = this.config.localPods?.hasMappings === true;
      if (hasMappings !== hadMappings || isCertManagerController(current ?? previous)) this.wake();
      hadMappings = hasMappings;
    });
    signal.addEventListener('abort', () => {
      this.renewal?.cancel();
      void ofPods.stop();
    });
    this.wake();
  }

  async reconcile(_key: ObjectKey, { api, signal }: ReconcileContext): Promise<Outcome> {
    const { events, host, config } = this;
    const installation = simulatedInstallation(this.pods.lister.list(), config.localPods);
    if (installation === undefined) return done();
    this.secrets.clear();
    const real = host.real ?? host;
    const errors: unknown[] = [];
    const warn = this.newWarner();
    const fail = (object: ApiObject, error: unknown): undefined => {
      errors.push(error);
      if (!isConflict(error) && !isNotFound(error)) warn(object, 'Failed', errorMessage(error));
    };
    const pass: Pass = {
      ...installation,
      api,
      signal,
      events,
      host,
      secret: ({ namespace = '', name }) => {
        const key = { namespace, name };
        this.secrets.add(keyText(key));
        return api.get(Secret, key);
      },
      realNow: real.clock.now(),
      warn,
      attempt: async (object, work) => (signal.aborted ? undefined : work().catch((error) => fail(object, error))),
    };
    const delay = (await runPass(pass, injectables, config.certificateAuthority)) - real.clock.now();
    if (errors.length > 0) throw errors[0];
    this.renewal?.cancel();
    if (Number.isFinite(delay) && !signal.aborted)
      this.renewal = real.timers.after(Math.min(Math.max(delay, 0), renewalDelayMax), this.wake);
    return done();
  }

  private newWarner(): Pass['warn'] {
    const [earlier, current] = [this.warnings, new Set<string>()];
    this.warnings = current;
    return (object, reason, message) => {
      const id = `${object.metadata.uid}/${message}`;
      if (!earlier.has(id)) this.events.event(object, 'Warning', reason, message);
      current.add(id);
    };
  }
}

function isRelevant(node: GraphNode | undefined, secrets: ReadonlySet<string>): boolean {
  if (node === undefined) return false;
  const { type, key } = node;
  return (
    type.group === certManagerGroup ||
    key.name === certManagerLease ||
    (type.resource === Secret.resource && secrets.has(keyText(key))) ||
    injectables.some(({ resource }) => resource === type.resource)
  );
}

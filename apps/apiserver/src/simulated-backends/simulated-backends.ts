import type { APIService, ApiObject } from '@orrery/api';
import { metricsGroup } from '@orrery/api/metrics';
import type { SimulatedBackendMode } from '@orrery/service';
import type { ServiceResolver } from '../webhooks/service-resolver.ts';
import { SimulatedWebhookError } from '../webhooks/webhook-client.ts';
import type { BackendWarnings } from './backend-warnings.ts';

/** On a webhook configuration, CRD or APIService: `healthy` or `unreachable`, which overrides the cluster's mode. */
const modeAnnotation = 'simulation.orrery.dev/backend';

/** The Service of a webhook or APIService. */
export interface BackendService {
  readonly namespace: string;
  readonly name: string;
  /** Default 443. */
  readonly port?: number;
}

/** Decides for which webhooks and APIServices this server responds itself, because their pods are simulated. See ADR 0044. */
export class SimulatedBackends {
  constructor(
    private readonly services: Pick<ServiceResolver, 'isSimulated'>,
    private readonly warnings: BackendWarnings,
    private readonly mode: SimulatedBackendMode = 'unreachable',
    private readonly metricsVersions: readonly string[] = [],
  ) {}

  /** Whether the stub of this APIService is the server's own metrics API, instead of one without resources. */
  hasMetricsFor({ spec: { group, version = '' } }: APIService): boolean {
    return group === metricsGroup && this.metricsVersions.includes(version);
  }

  /** `owner` is the object that registers the backend. False: call the Service, which fails where its pods are simulated. */
  isHealthy(owner: ApiObject, { namespace, name, port = 443 }: BackendService): boolean {
    return this.modeOf(owner) !== 'unreachable' && this.services.isSimulated(namespace, name, port);
  }

  modeOf(owner: ApiObject): SimulatedBackendMode {
    const chosen = owner.metadata.annotations?.[modeAnnotation];
    return chosen === 'healthy' || chosen === 'unreachable' ? chosen : this.mode;
  }

  /** The failure of an admission call. It is also a Warning event on `owner`, because the client may be a controller. */
  notRun(owner: ApiObject, { namespace, name }: BackendService): SimulatedWebhookError {
    const annotate = `kubectl annotate ${owner.kind.toLowerCase()} ${owner.metadata.name} ${modeAnnotation}=healthy`;
    const message =
      `the pods of service ${namespace}/${name} are simulated, so the webhook did not run. Run it with --run IMAGE=COMMAND, ` +
      `or admit requests unchecked with "${annotate}". To do so for all webhooks, set simulatedBackends: 'healthy' (--simulated-backends healthy)`;
    this.warnings.warn(owner, `Requests that match it fail: ${message}.`);
    return new SimulatedWebhookError(message);
  }

  /** Records a Warning event on `owner`. `effect` says what happens instead of a call. */
  report(owner: ApiObject, { namespace, name }: BackendService, effect: string): void {
    const advice = `Annotate with ${modeAnnotation}=unreachable to make calls fail.`;
    this.warnings.warn(owner, `The pods of service ${namespace}/${name} are simulated: ${effect}. ${advice}`);
  }
}

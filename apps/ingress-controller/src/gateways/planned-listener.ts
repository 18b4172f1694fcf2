import { labelSelectorMatcher, type Namespace, SelectorError } from '@orrery/api/objects';
import { gatewayGroup } from '../ingress-config.ts';
import { intersection } from '../routing/hostnames.ts';
import type { Certificate, Listener, Route } from '../routing/route.ts';
import type { Gateway, GatewayListener, HttpRoute } from './gateway-api.ts';
import type { GrantedReferences } from './granted-references.ts';
import type { ReadRoute } from './read-http-route.ts';
import type { Fault, Verdicts } from './verdicts.ts';

const protocols = ['HTTP', 'HTTPS'];
const httpRouteKind = { group: gatewayGroup, kind: 'HTTPRoute' };

/** A listener of a Gateway: whether it is valid, and the routes that attach to it. */
export class PlannedListener {
  readonly supportedKinds: readonly object[];
  /** Why the listener is not accepted. */
  readonly refusal: Fault | undefined;
  readonly attached = new Map<HttpRoute, readonly Route[]>();
  private readonly unknownKind: Fault | undefined;
  private readonly certificate: Certificate | undefined;
  private readonly badCertificate: Fault | undefined;

  constructor(
    readonly spec: GatewayListener,
    private readonly gateway: Gateway,
    references: GrantedReferences,
  ) {
    const kinds = spec.allowedRoutes?.kinds?.length ? spec.allowedRoutes.kinds : [httpRouteKind];
    const unknown = kinds.filter(({ group = gatewayGroup, kind }) => group !== gatewayGroup || kind !== 'HTTPRoute');
    this.supportedKinds = protocols.includes(spec.protocol) && unknown.length < kinds.length ? [httpRouteKind] : [];
    this.unknownKind = unknown[0] && { reason: 'InvalidRouteKinds', message: `${unknown[0].kind} is not supported` };
    this.refusal = refusalOf(spec, gateway);
    if (spec.protocol !== 'HTTPS') return;
    const found = references.certificate(gateway, spec.tls?.certificateRefs?.[0]);
    if ('reason' in found) this.badCertificate = found;
    else this.certificate = found;
  }

  allows(route: HttpRoute, namespace: Namespace | undefined): boolean {
    const { from = 'Same', selector } = this.spec.allowedRoutes?.namespaces ?? {};
    if (this.supportedKinds.length === 0) return false;
    if (from === 'Same') return route.metadata.namespace === this.gateway.metadata.namespace;
    if (from !== 'Selector') return from === 'All';
    try {
      return namespace !== undefined && labelSelectorMatcher(selector).matches(namespace.metadata.labels);
    } catch (error) {
      // The definition does not check selectors, and one Gateway's mistake must not stop the others.
      if (error instanceof SelectorError) return false;
      throw error;
    }
  }

  /** Attaches the route, unless it has no host name in common with the listener. */
  attach(route: HttpRoute, { routes }: ReadRoute): boolean {
    const named = route.spec.hostnames?.length ? route.spec.hostnames : [''];
    const common = named.flatMap((hostname) => intersection(hostname, this.spec.hostname ?? '') ?? []);
    if (common.length > 0)
      this.attached.set(
        route,
        common.flatMap((hostname) => routes.map((one) => ({ ...one, hostname }))),
      );
    return common.length > 0;
  }

  /** `undefined` where the listener cannot serve. */
  listener(): Listener | undefined {
    if (this.refusal || this.badCertificate) return undefined;
    const { port, hostname = '' } = this.spec;
    return {
      port,
      hostname,
      routes: [...this.attached.values()].flat(),
      certificates: this.certificate && new Map([['', this.certificate]]),
    };
  }

  /** `ofGateway` says why the Gateway is not programmed. */
  verdicts(ofGateway: Fault | undefined): Verdicts {
    const { refusal, badCertificate } = this;
    const fault = refusal ?? badCertificate;
    return {
      Accepted: refusal,
      Conflicted:
        refusal?.reason === 'ProtocolConflict'
          ? { ...refusal, status: 'True' }
          : { reason: 'NoConflicts', message: '' },
      ResolvedRefs: badCertificate ?? this.unknownKind,
      Programmed: fault ? { ...fault, reason: 'Invalid' } : ofGateway && { ...ofGateway, reason: 'Pending' },
    };
  }
}

function refusalOf({ protocol, port }: GatewayListener, { spec }: Gateway): Fault | undefined {
  if (!protocols.includes(protocol))
    return { reason: 'UnsupportedProtocol', message: 'only HTTP and HTTPS are supported' };
  const rival = spec.listeners.find(
    (one) => one.port === port && one.protocol !== protocol && protocols.includes(one.protocol),
  );
  return (
    rival && { reason: 'ProtocolConflict', message: `the listener ${rival.name} has ${rival.protocol} on port ${port}` }
  );
}

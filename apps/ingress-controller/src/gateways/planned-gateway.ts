import { createHash } from 'node:crypto';
import { keyOf, keyText, type Namespace, type ObjectKey, type Service } from '@orrery/api/objects';
import { ownerReference } from '@orrery/client';
import type { Milliseconds } from '@orrery/runtime';
import type { Entrance } from '../entrances/entrance.ts';
import { addressesOf, nameConflict } from '../entrances/entrance-objects.ts';
import type { Gateway, HttpRoute, ParentReference } from './gateway-api.ts';
import type { GrantedReferences } from './granted-references.ts';
import { PlannedListener } from './planned-listener.ts';
import type { ReadRoute } from './read-http-route.ts';
import { conditionsOf, type Fault } from './verdicts.ts';

export const noParameters: Fault = { reason: 'InvalidParameters', message: 'this controller takes no parameters' };

/** A Gateway of our classes. Routes are attached first; then it tells its entrance and its status. */
export class PlannedGateway {
  readonly serviceKey: ObjectKey;
  private readonly listeners: readonly PlannedListener[];
  private readonly refusal: Fault | undefined;

  constructor(
    readonly gateway: Gateway,
    references: GrantedReferences,
  ) {
    this.serviceKey = { ...keyOf(gateway), name: serviceName(gateway.metadata.name) };
    this.listeners = gateway.spec.listeners.map((spec) => new PlannedListener(spec, gateway, references));
    this.refusal = refusalOf(gateway);
  }

  /** Answers why the route is not accepted. */
  attach(
    route: HttpRoute,
    read: ReadRoute,
    { sectionName, port }: ParentReference,
    namespace: Namespace | undefined,
  ): Fault | undefined {
    const named = this.listeners.filter(
      ({ spec }) => (sectionName ?? spec.name) === spec.name && (port ?? spec.port) === spec.port,
    );
    if (named.length === 0) return { reason: 'NoMatchingParent', message: 'no listener has that name and port' };
    const open = named.filter((listener) => listener.allows(route, namespace));
    if (open.length === 0)
      return { reason: 'NotAllowedByListeners', message: 'no listener allows HTTPRoutes of this namespace' };
    if (read.unsupported) return read.unsupported;
    if (open.filter((listener) => listener.attach(route, read)).length > 0) return undefined;
    return { reason: 'NoMatchingListenerHostname', message: 'no listener has one of the host names' };
  }

  entrance(): Entrance | undefined {
    const { gateway, serviceKey: key } = this;
    const listeners = this.listeners.flatMap((planned) => planned.listener() ?? []);
    if (this.refusal || listeners.length === 0) return undefined;
    return { key, listeners, owner: ownerReference(gateway), address: gateway.spec.addresses?.[0]?.value };
  }

  status(service: Service | undefined, now: Milliseconds): object {
    const { gateway } = this;
    const unprogrammed = this.unprogrammed(service);
    const addresses = addressesOf(service).map(({ ip, hostname }) => ({
      type: ip ? 'IPAddress' : 'Hostname',
      value: ip ?? hostname,
    }));
    return {
      ...(!unprogrammed && { addresses }),
      conditions: conditionsOf(
        gateway,
        gateway.status,
        { Accepted: this.refusal ?? this.refusedListeners(), Programmed: unprogrammed },
        now,
      ),
      listeners: this.listeners.map((listener) => {
        const { spec, supportedKinds, attached } = listener;
        const before = gateway.status?.listeners?.find(({ name }) => name === spec.name);
        const conditions = conditionsOf(gateway, before, listener.verdicts(unprogrammed), now);
        return { name: spec.name, supportedKinds, attachedRoutes: attached.size, conditions };
      }),
    };
  }

  private refusedListeners(): Fault | undefined {
    const names = this.listeners.filter(({ refusal }) => refusal).map(({ spec }) => spec.name);
    if (names.length === 0) return undefined;
    const fault = { reason: 'ListenersNotValid', message: `not accepted: ${names.join(', ')}` };
    return names.length < this.listeners.length ? { ...fault, status: 'True' } : fault;
  }

  private unprogrammed(service: Service | undefined): Fault | undefined {
    const entrance = this.entrance();
    if (!entrance) return { reason: 'Invalid', message: this.refusal?.message ?? 'no listener is valid' };
    const { address, key } = entrance;
    if (addressesOf(service).some(({ ip }) => !address || ip === address)) return undefined;
    const message = nameConflict(service) ?? `the Service ${keyText(key)} waits for its address`;
    return { reason: address ? 'AddressNotUsable' : 'AddressNotAssigned', message };
  }
}

function refusalOf({ spec: { addresses = [], infrastructure, tls } }: Gateway): Fault | undefined {
  if (infrastructure?.parametersRef) return noParameters;
  // Ignoring it would let in clients without the certificate that it asks for.
  if (tls) return { reason: 'Invalid', message: 'spec.tls is not supported' };
  if (addresses.length < 2 && addresses.every(({ type = 'IPAddress' }) => type === 'IPAddress')) return undefined;
  return { reason: 'UnsupportedAddress', message: 'only one address of the type IPAddress is supported' };
}

/** A Gateway's name may be longer than a Service's, and have dots. */
function serviceName(gateway: string): string {
  const name = `gateway-${gateway}`;
  if (name.length <= 63 && !name.includes('.')) return name;
  return `${name.replaceAll('.', '-').slice(0, 52)}-${createHash('sha256').update(name).digest('hex').slice(0, 10)}`;
}

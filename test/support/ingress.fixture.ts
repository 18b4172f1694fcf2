import { type ApiObject, type Draft, type Ingress, resourceType, type Service } from '@orrery/api';
import { type CloudConfig, cloudControllerManagerService } from '@orrery/cloud-controller-manager';
import type { AnyService } from '@orrery/cluster';
import { ingressControllerService } from '@orrery/ingress-controller';
import type { TestCluster, TestClusterOptions } from '@orrery/testing';

export const machineCloud = { cidr: '10.243.1.0/24', nodes: ['node-1'] };
export const ingressSettings = { bindAddress: '127.0.0.1', advertiseAddress: '10.244.0.1' };
export const keyFor = (name: string, namespace = 'default') => ({ namespace, name });

/** An API server with the cloud controller manager and the ingress controller. */
export function waysIn(cloud: CloudConfig = machineCloud): TestClusterOptions {
  const moreServices = [
    { ...cloudControllerManagerService, settings: () => cloud },
    { ...ingressControllerService, settings: () => ingressSettings },
  ] as AnyService[];
  return { nodes: 0, services: ['storage', 'apiserver'], moreServices };
}

export function balanced(name: string, spec: object = {}): Draft<Service> {
  return { metadata: keyFor(name), spec: { type: 'LoadBalancer', ports: [{ port: 80 }], ...spec } };
}

/** Leads `NAME.test` to the Service of that name. */
export function ingress(name: string, spec: object = {}): Draft<Ingress> {
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } }];
  return { metadata: keyFor(name), spec: { rules: [{ host: `${name}.test`, http: { paths } }], ...spec } };
}

export const gatewayGroup = 'gateway.networking.k8s.io';

function gatewayKind(kind: string, plural: string, namespaced = true) {
  return {
    ...resourceType<ApiObject & { spec: object; status?: object }>(gatewayGroup, 'v1', plural),
    kind,
    namespaced,
  };
}

export const GatewayClass = gatewayKind('GatewayClass', 'gatewayclasses', false);
export const Gateway = gatewayKind('Gateway', 'gateways');
export const HttpRoute = gatewayKind('HTTPRoute', 'httproutes');
export const ReferenceGrant = gatewayKind('ReferenceGrant', 'referencegrants');

/** Defines the Gateway API's kinds, without their schemas. */
export async function defineGatewayApi(cluster: TestCluster): Promise<void> {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  for (const { kind, resource: plural, namespaced } of [GatewayClass, Gateway, HttpRoute, ReferenceGrant]) {
    await cluster.define({
      metadata: {
        name: `${plural}.${gatewayGroup}`,
        annotations: { 'api-approved.kubernetes.io': 'unapproved, a test' },
      },
      spec: {
        group: gatewayGroup,
        names: { kind, plural },
        scope: namespaced ? 'Namespaced' : 'Cluster',
        versions: [{ name: 'v1', served: true, storage: true, schema, subresources: { status: {} } }],
      },
    });
  }
  await cluster.waitFor(GatewayClass, keyFor('orrery', ''), (found) => found?.status !== undefined);
}

export function gatewaySpec(...listeners: object[]): object {
  return {
    gatewayClassName: 'orrery',
    listeners: listeners.map((listener, index) => ({ name: `l${index}`, protocol: 'HTTP', port: 80, ...listener })),
  };
}

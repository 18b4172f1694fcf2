import { stringify } from 'yaml';
import {
  type Component,
  components,
  configFileOf,
  configFolder,
  dataFolder,
  imageOf,
  ports,
  probePortOf,
  userId,
} from './components.ts';

const partOf = { 'app.kubernetes.io/part-of': 'orrery' };

/** The Kustomize base of each component, by path below `k8s-manifests`. A base lacks only the Secret of its name. */
export function baseFiles(): Record<string, string> {
  const notice = '# Written by `npm run manifests` from tools/deploy.\n';
  return Object.fromEntries(
    components.flatMap((component) => [
      [`${component.name}/kustomization.yaml`, notice + kustomization({ resources: ['manifests.yaml'] })],
      [`${component.name}/manifests.yaml`, notice + objectsOf(component).map(yamlOf).join('---\n')],
    ]),
  );
}

export function kustomization(fields: object): string {
  return yamlOf({ apiVersion: 'kustomize.config.k8s.io/v1beta1', kind: 'Kustomization', ...fields });
}

/** As YAML 1.1, in which Kubernetes reads it: a namespace may be called `no`. */
export function yamlOf(value: object): string {
  return stringify(value, { version: '1.1', aliasDuplicateObjects: false });
}

function objectsOf(component: Component): object[] {
  const { name, serves } = component;
  const selector = selectorOf(name);
  const object = (apiVersion: string, kind: string, fields: object) => ({
    apiVersion,
    kind,
    metadata: { name, labels: selector.matchLabels },
    ...fields,
  });
  const callers = {
    apiserver: [{ podSelector: selectorOf('apiserver') }],
    components: [{ podSelector: { matchLabels: partOf } }],
    anybody: undefined,
  };
  const ingress = serves && [{ from: callers[serves.to], ports: [{ port: serves.port }] }];
  // The API server finds a node by the address in its status.
  const isCalledByName = serves !== undefined && serves.to !== 'apiserver';
  return [
    object('v1', 'ServiceAccount', { automountServiceAccountToken: false }),
    object('apps/v1', component.isNumbered ? 'StatefulSet' : 'Deployment', { spec: workloadOf(component) }),
    ...(isCalledByName
      ? [object('v1', 'Service', { spec: { selector: selector.matchLabels, ports: [{ port: serves.port }] } })]
      : []),
    object('policy/v1', 'PodDisruptionBudget', { spec: { selector, maxUnavailable: 1 } }),
    object('networking.k8s.io/v1', 'NetworkPolicy', {
      spec: { podSelector: selector, policyTypes: ['Ingress'], ingress },
    }),
  ];
}

function workloadOf(component: Component): object {
  const { name, isNumbered, isDurable } = component;
  const selector = selectorOf(name);
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '4Gi' } } };
  return {
    replicas: 1,
    selector,
    // Members of storage become ready only together.
    ...(isNumbered && { serviceName: name, ordinals: { start: 1 }, podManagementPolicy: 'Parallel' }),
    // Two brokers behind one Service would be two buses.
    ...(name === 'nats' && { strategy: { type: 'Recreate' } }),
    template: { metadata: { labels: selector.matchLabels }, spec: podOf(component) },
    ...(isDurable && { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }] }),
  };
}

function podOf(component: Component): object {
  const { name, programs, isDurable } = component;
  return {
    serviceAccountName: name,
    enableServiceLinks: false,
    securityContext: { runAsNonRoot: true, fsGroup: userId, seccompProfile: { type: 'RuntimeDefault' } },
    containers: programs.map((program) => containerOf(component, program)),
    volumes: [
      { name: 'config', secret: { secretName: name } },
      { name: 'tmp', emptyDir: {} },
      ...(isDurable ? [] : [{ name: 'data', emptyDir: {} }]),
    ],
  };
}

function containerOf(component: Component, program: string): object {
  const probe = (path: string) => ({
    ...(program === 'nats'
      ? { tcpSocket: { port: ports.bus } }
      : { httpGet: { path, port: probePortOf(component, program) } }),
    timeoutSeconds: 5,
  });
  return {
    name: program,
    image: imageOf(program),
    args: [`${configFolder}/${configFileOf(component, program, '$(POD_NAME)')}`],
    ...(component.name === 'node' && {
      env: [{ name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
    }),
    readinessProbe: { ...probe('/readyz'), periodSeconds: 2 },
    livenessProbe: { ...probe('/livez'), failureThreshold: 6 },
    resources: { requests: { cpu: '50m', memory: '128Mi' } },
    securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    volumeMounts: [
      { name: 'config', mountPath: configFolder, readOnly: true },
      { name: 'data', mountPath: dataFolder },
      { name: 'tmp', mountPath: '/tmp' },
    ],
  };
}

function selectorOf(name: string): { readonly matchLabels: Record<string, string> } {
  return { matchLabels: { 'app.kubernetes.io/name': name, ...partOf } };
}

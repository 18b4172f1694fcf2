import type { Draft, Ingress, Pod, Service, ServiceAccount } from '@orrery/api/objects';
import { clientScript, serverScript } from './pod-scripts.ts';

/** Every host with real containers builds it from its own busybox and curl. */
export const testImage = 'orrery.local/hello:1';
export const serverPort = 8080;
/** The kubelet then terminates a pod whose command was killed. It exceeds the sum of a run's timeouts. */
export const podLifetimeSeconds = 300;

const accountName = 'doctor';
const nobody = 65_534;

export const ingressHost = (namespace: string, server: string) => `${server}.${namespace}.invalid`;

/** The default one exists only once the controller manager has created it. */
export function testAccount(namespace: string): Draft<ServiceAccount> {
  return { metadata: { namespace, name: accountName } };
}

export function serverPod(namespace: string, name: string, nodeName: string): Draft<Pod> {
  const pod = testPod(namespace, name, nodeName, [serverScript, 'sh', `${serverPort}`]);
  return { ...pod, spec: { ...pod.spec, automountServiceAccountToken: false } };
}

export function clientPod(namespace: string, name: string, nodeName: string, args: readonly string[]): Draft<Pod> {
  return testPod(namespace, name, nodeName, [clientScript, 'sh', ...args]);
}

export function serverService(namespace: string, name: string): Draft<Service> {
  return { metadata: { namespace, name }, spec: { selector: { name }, ports: [{ port: 80, targetPort: serverPort }] } };
}

export function testIngress(namespace: string, servers: readonly string[]): Draft<Ingress> {
  const rules = servers.map((name) => ({
    host: ingressHost(namespace, name),
    http: { paths: [{ path: '/', pathType: 'Prefix' as const, backend: { service: { name, port: { number: 80 } } } }] },
  }));
  return { metadata: { namespace, name: 'servers' }, spec: { ingressClassName: 'orrery', rules } };
}

/** It meets the Pod Security level `restricted`. */
function testPod(namespace: string, name: string, nodeName: string, shellArguments: readonly string[]) {
  const container = {
    name: 'test',
    image: testImage,
    imagePullPolicy: 'Never' as const,
    command: ['sh', '-c', ...shellArguments],
    terminationMessagePolicy: 'FallbackToLogsOnError' as const,
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    volumeMounts: [{ name: 'tmp', mountPath: '/tmp' }],
  };
  return {
    metadata: { namespace, name, labels: { name } },
    spec: {
      nodeName,
      tolerations: [{ operator: 'Exists' as const }],
      serviceAccountName: accountName,
      enableServiceLinks: false,
      restartPolicy: 'Never' as const,
      activeDeadlineSeconds: podLifetimeSeconds,
      // With 0, the object would be gone before its container.
      terminationGracePeriodSeconds: 1,
      securityContext: { runAsNonRoot: true, runAsUser: nobody, seccompProfile: { type: 'RuntimeDefault' as const } },
      containers: [container],
      volumes: [{ name: 'tmp', emptyDir: {} }],
    },
  };
}

import { APIService } from '@orrery/api/objects';
import { type Milliseconds, sleepOrStop } from '@orrery/runtime';
import type { ChaosCluster, ServiceInstance } from '../../cluster/chaos-cluster.ts';
import type { Manifest } from '../../description/experiment.ts';
import type { Stage } from '../../experiment/stage.ts';

const interval: Milliseconds = 1_500;

/** Has its effect with `isOn`, and takes it back without. */
type Chore = (isOn: boolean, signal: AbortSignal) => Promise<unknown>;

/** Keeps a built-in service busy that the probes leave idle, so that faults of its requests, watches and disk strike. Ends when `signal` aborts. */
export async function keepBusy(cluster: ChaosCluster, stage: Stage, struck: ServiceInstance, signal: AbortSignal) {
  const chore = choreOf(cluster, stage, struck);
  if (!chore) return;
  // The faults may fail it, and the next turn repeats it.
  const attempt = (isOn: boolean) =>
    chore(isOn, signal).catch((error: unknown) => cluster.host.logger.debug('work for a service failed', { error }));
  while (!signal.aborted) {
    for (const isOn of [true, false]) {
      await attempt(isOn);
      await sleepOrStop(cluster.host.timers, interval, signal);
    }
  }
}

function choreOf({ api }: ChaosCluster, stage: Stage, { service, instance }: ServiceInstance): Chore | undefined {
  if (service.name === 'metrics-server')
    return (isOn) => {
      const body = { metadata: { annotations: { 'orrery.dev/sweep': isOn ? stage.namespace : null } } };
      return api.patch(APIService, { namespace: '', name: 'v1beta1.metrics.k8s.io' }, { type: 'merge', body });
    };
  const object = objectFor(service.name, instance, stage.namespace);
  return object && ((isOn, signal) => (isOn ? stage.apply(object, signal) : stage.delete(object, signal)));
}

function objectFor(service: string, node: string, namespace: string): Manifest | undefined {
  const metadata = { name: 'work' };
  switch (service) {
    case 'dns':
    case 'kube-proxy':
    case 'cloud-controller-manager': {
      const type = service === 'cloud-controller-manager' ? 'LoadBalancer' : 'ClusterIP';
      return { apiVersion: 'v1', kind: 'Service', metadata, spec: { type, ports: [{ port: 80 }] } };
    }
    case 'ingress-controller': {
      const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'work', port: { number: 80 } } } }];
      const rules = [{ host: `work.${namespace}.test`, http: { paths } }];
      return { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata, spec: { rules } };
    }
    case 'pod-network': {
      const spec = { podSelector: { matchLabels: { app: 'work' } } };
      return { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec };
    }
    case 'volume-provisioner': {
      const selected = { ...metadata, annotations: { 'volume.kubernetes.io/selected-node': node } };
      const resources = { requests: { storage: '1Mi' } };
      const spec = { storageClassName: 'orrery-local', accessModes: ['ReadWriteOnce'], resources };
      return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: selected, spec };
    }
    default:
      return undefined;
  }
}

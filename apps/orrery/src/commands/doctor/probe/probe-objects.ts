import type { Draft, PersistentVolumeClaim, Pod, Service } from '@orrery/api/objects';
import type { StepName } from './probe-steps.ts';

export const probeKey = { namespace: 'default', name: 'probe' };
export const probeImage = 'orrery.local/probe:1';
/** The image's `VOLUME`. */
export const imageVolume = '/var/probe';

const [user, group] = [1001, 2002];
const data = { name: 'data', mountPath: '/data' };

/** Nothing tells a pod when the node has written a Service's rules. The step's timeout ends the loop. */
const retried = (command: string) => `until ${command}; do sleep 0.2; done`;

/** A container for each of these steps. They run in this order, so the pod's status names the step that fails. */
function containers(clusterIp: string) {
  return {
    container: {
      // A sticky directory of another user, with a subdirectory, is the hardest to remove without root.
      script: `[ "$(id -u)" = ${user} ]; touch /tmp/file; mkdir -p ${imageVolume}/sticky/sub; chmod 1777 ${imageVolume}/sticky`,
    },
    'fs-group': {
      script: `for file in /data/file /scratch/file; do touch $file; [ "$(stat -c %g $file)" = ${group} ] || { ls -ln $file; exit 1; }; done`,
      volumeMounts: [data, { name: 'scratch', mountPath: '/scratch' }],
    },
    'read-only': {
      script: 'ls /data/file /host-sys/kernel >/dev/null; touch /data/file 2>&1 | grep Read-only',
      volumeMounts: [data, { name: 'sys', mountPath: '/host-sys' }].map((mount) => ({ ...mount, readOnly: true })),
    },
    terminal: { script: 'tty', tty: true, stdin: true },
    dns: { script: retried(`timeout 2 nslookup -type=a probe.default.svc.cluster.local. | grep -F ${clusterIp}`) },
    service: {
      script: `while :; do echo hello | nc -l -p 8080; done & ${retried(`timeout 2 nc ${clusterIp} 80 | grep hello`)}`,
    },
  } satisfies Partial<Record<StepName, object>>;
}

export type ContainerStep = keyof ReturnType<typeof containers>;
export const containerSteps = Object.keys(containers('')) as ContainerStep[];

export const probeClaim: Draft<PersistentVolumeClaim> = {
  metadata: probeKey,
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
};

export const probeService: Draft<Service> = {
  metadata: probeKey,
  spec: { selector: { app: 'probe' }, publishNotReadyAddresses: true, ports: [{ port: 80, targetPort: 8080 }] },
};

/** `clusterIp` is that of `probeService`. */
export function probePod(clusterIp: string): Draft<Pod> {
  const all = Object.entries(containers(clusterIp)).map(([name, { script, ...own }]) => ({
    name,
    image: probeImage,
    imagePullPolicy: 'Never' as const,
    command: ['sh', '-ec', script],
    terminationMessagePolicy: 'FallbackToLogsOnError' as const,
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    ...own,
  }));
  return {
    metadata: { ...probeKey, labels: { app: 'probe' } },
    spec: {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 0,
      securityContext: { runAsNonRoot: true, runAsUser: user, runAsGroup: user, fsGroup: group },
      initContainers: all.slice(0, -1),
      containers: all.slice(-1),
      volumes: [
        { name: 'data', persistentVolumeClaim: { claimName: probeKey.name } },
        { name: 'scratch', emptyDir: {} },
        // Node exporters mount it, and systemd gives it flags that a user namespace locks.
        { name: 'sys', hostPath: { path: '/sys' } },
      ],
    },
  };
}

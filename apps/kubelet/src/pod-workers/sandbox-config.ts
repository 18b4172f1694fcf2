import type { Pod } from '@orrery/api/objects';
import { type DnsSettings, dnsConfig } from '@orrery/api/routing';
import { portProtocols } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { hostPortsOf } from '../admission/node-requests.ts';
import { dottedSysctl } from '../admission/sysctls.ts';
import { slicePath } from '../cgroups/cgroup-files.ts';
import { sandboxLabels } from '../cri/pod-labels.ts';
import { cgroupParent, sandboxResources } from '../resources/linux-resources.ts';
import { sandboxSecurity } from '../resources/security-context.ts';
import { podLogFolder } from '../volumes/pod-folders.ts';

export interface SandboxSettings extends DnsSettings {
  /** Absolute folder of all pods' logs. */
  readonly podLogsFolder: string;
  readonly nodeHostname: string;
  readonly cgroupRoot?: string | undefined;
  readonly cgroupDriver?: 'cgroupfs' | 'systemd';
}

/** What the runtime needs to know of a pod; a pure function, made again whenever it is needed. */
export function sandboxConfig(pod: Pod, attempt: number, settings: SandboxSettings): cri.PodSandboxConfig {
  const { name, namespace = '', uid } = pod.metadata;
  const cgroup = cgroupParent(pod, settings.cgroupRoot);
  const domain = pod.spec.setHostnameAsFQDN ? podDomain(pod, settings.clusterDomain) : '';
  return {
    metadata: { name, namespace, uid, attempt },
    hostname: pod.spec.hostNetwork ? '' : [podHostname(pod), domain].filter(Boolean).join('.'),
    logDirectory: `${settings.podLogsFolder}/${podLogFolder(namespace, name, uid)}`,
    dnsConfig: dnsConfig(pod, settings),
    portMappings: portMappings(pod),
    labels: sandboxLabels(pod),
    annotations: { ...pod.metadata.annotations },
    linux: {
      cgroupParent: settings.cgroupDriver === 'systemd' ? slicePath(cgroup) : cgroup,
      securityContext: sandboxSecurity(pod),
      sysctls: Object.fromEntries(
        (pod.spec.securityContext?.sysctls ?? []).map(({ name: key, value }) => [dottedSysctl(key), value]),
      ),
      ...sandboxResources(pod),
    },
    windows: undefined,
  };
}

/** The pod's host name: its own, or its name; at most 63 characters, as Linux has it. */
export function podHostname(pod: Pod): string {
  if (pod.spec.hostnameOverride) return pod.spec.hostnameOverride;
  const wanted = pod.spec.hostname || pod.metadata.name;
  return wanted.slice(0, 63).replace(/[-.]+$/, '');
}

/** `<subdomain>.<namespace>.svc.<cluster domain>`; empty for a pod without a subdomain. */
export function podDomain(pod: Pod, clusterDomain: string): string {
  if (!pod.spec.subdomain || pod.spec.hostnameOverride) return '';
  return `${pod.spec.subdomain}.${pod.metadata.namespace ?? ''}.svc.${clusterDomain}`;
}

function portMappings(pod: Pod): cri.PortMapping[] {
  if (pod.spec.hostNetwork) return [];
  return hostPortsOf(pod).map(({ containerPort, hostPort = 0, hostIP = '', protocol }) => ({
    protocol: protocol === 'UDP' ? portProtocols.udp : protocol === 'SCTP' ? portProtocols.sctp : portProtocols.tcp,
    containerPort,
    hostPort,
    hostIp: hostIP,
  }));
}

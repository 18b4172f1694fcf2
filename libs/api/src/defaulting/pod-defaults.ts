import type { Container, Pod } from '../generated/kinds.ts';
import { isEnabled } from '../release/current-release.ts';
import { defaultHttpProtocols } from '../strategy/pod/http-protocol-defaults.ts';
import { defaultPodResources } from '../strategy/pod/pod-resources-defaults.ts';
import { defaultPodSpec } from './pod-spec-defaults.ts';

/** A pod of its own; what is here does not apply to pod templates. */
export function defaultPod(pod: Pod): void {
  const { spec } = pod;
  defaultPodSpec(spec);
  for (const container of [...(spec.containers ?? []), ...(spec.initContainers ?? [])]) {
    defaultRequestsFromLimits(container.resources);
    if (spec.hostNetwork) defaultHostPorts(container);
  }
  if (isEnabled('PodLevelResources') && !isEnabled('PodLevelResourcesFixDefaulting')) defaultPodResources(spec);
  defaultHttpProtocols(spec);
  spec.enableServiceLinks ??= true;
  if ((spec.terminationGracePeriodSeconds ?? 0) < 0) spec.terminationGracePeriodSeconds = 1;
  if (pod.status) mirrorPodIp(pod.status);
}

/** `podIP` is the first of `podIPs`. It decides where they differ, because older writers know no list. */
function mirrorPodIp(status: Pod['status']): void {
  const first = status.podIPs?.[0]?.ip;
  if (status.podIP && status.podIP !== first) status.podIPs = [{ ip: status.podIP }];
  else if (first) status.podIP = first;
}

function defaultRequestsFromLimits(resources: Container['resources']): void {
  if (!resources?.limits) return;
  resources.requests = { ...resources.limits, ...resources.requests };
}

/** On the host's network a container's port is the host's. */
function defaultHostPorts(container: Container): void {
  for (const port of container.ports ?? []) port.hostPort ||= port.containerPort;
}

import type { Container, Pod, Volume, VolumeProjection } from '@orrery/api/objects';

/** A shell or a script, anywhere in a command: `sh`, `/bin/bash`, `run.sh`. */
const scriptWord = /(^|[/.])(ba|da|a|k|z)?sh$/;

/** Whether the volume has only what admission mounts into every pod: a token, the cluster's CA and the namespace. */
export function isServiceAccountVolume({ projected }: Volume): boolean {
  return projected?.sources?.every(isOfServiceAccount) ?? false;
}

/** A script may read its token at any time, even while the kubelet or the API server is down. */
export function runsScript({ spec }: Pod): boolean {
  return [...spec.containers, ...(spec.initContainers ?? [])].some((container) =>
    commandsOf(container).some((command) => command?.some((word) => scriptWord.test(word))),
  );
}

function isOfServiceAccount({ serviceAccountToken, configMap, downwardAPI }: VolumeProjection): boolean {
  if (configMap) return configMap.name === 'kube-root-ca.crt' && !configMap.optional && isOnlyCa(configMap.items);
  if (downwardAPI) return !downwardAPI.items?.some(({ fieldRef }) => fieldRef?.fieldPath !== 'metadata.namespace');
  return serviceAccountToken !== undefined;
}

function isOnlyCa(items: readonly { readonly key: string }[] = []): boolean {
  return items.length === 1 && items[0]?.key === 'ca.crt';
}

function commandsOf({ command, args, startupProbe, livenessProbe, readinessProbe, lifecycle }: Container) {
  const handlers = [startupProbe, livenessProbe, readinessProbe, lifecycle?.postStart, lifecycle?.preStop];
  return [command, args, ...handlers.map((handler) => handler?.exec?.command)];
}

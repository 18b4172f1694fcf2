import type { UpOptions } from './up-options.ts';

const onLoopback = /[/,@](localhost|127(\.\d+){3}|\[::1\])([:/,?]|$)/;

/** Why a cluster with these options cannot run in a network namespace of its own; `undefined` if it can. */
export function rootlessObstacle({ storage, cloudProvider, otlpEndpoint }: UpOptions): string | undefined {
  const urls = {
    storage,
    'cloud-provider': cloudProvider,
    'otlp-endpoint': otlpEndpoint?.startsWith('grpc') ? otlpEndpoint : undefined,
  };
  const [flag] = Object.entries(urls).find(([, url]) => onLoopback.test(url ?? '')) ?? [];
  return flag && `without root, this --${flag} cannot reach the host's loopback; use another address of the host`;
}

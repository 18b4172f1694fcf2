import type { UpOptions } from './up-options.ts';

const onLoopback = /[/,@](localhost|127(\.\d+){3}|\[::1\])([:/,?]|$)/;

/** Why a cluster with these options cannot run in a network namespace of its own; `undefined` if it can. */
export function rootlessObstacle({ storage, natsUrl, cloudProvider, otlpEndpoint }: UpOptions): string | undefined {
  const urls = {
    storage,
    'nats-url': natsUrl?.split('?')[0],
    'cloud-provider': cloudProvider,
    'otlp-endpoint': otlpEndpoint?.startsWith('grpc') ? otlpEndpoint : undefined,
  };
  const [flag] = Object.entries(urls).find(([, url]) => onLoopback.test(url ?? '')) ?? [];
  return flag && `without root, this --${flag} cannot reach the host's loopback; use another address of the host`;
}

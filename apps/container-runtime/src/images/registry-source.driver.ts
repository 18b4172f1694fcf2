import { CriError, formatImageReference, type ImageReference } from '@orrery/cri';
import { isLoopback } from '@orrery/runtime/http';
import type { RegistriesConfig } from '../container-runtime.config.ts';
import type { RegistryCredentials } from '../cri-service/images.ts';
import { type FoundImage, type ImageSource, RegistryUnreachableError } from './image-source.ts';
import { causeOf, RegistryHttp, type RetryHost } from './registry-http.driver.ts';
import { registryImage } from './registry-image.driver.ts';
import { type Endpoint, Repository } from './registry-repository.driver.ts';

/** Registries that speak the OCI distribution protocol: with tokens, mirrors, and TLS unless told otherwise. */
export class RegistrySource implements ImageSource {
  private readonly http: RegistryHttp;

  constructor(
    private readonly config: RegistriesConfig,
    environment = process.env,
    nodeNetwork?: string,
    host?: RetryHost,
  ) {
    this.http = new RegistryHttp(config.silenceMaxMs ?? 60_000, environment, nodeNetwork, host);
  }

  async find(
    reference: ImageReference,
    credentials: RegistryCredentials | undefined,
    signal?: AbortSignal,
  ): Promise<FoundImage | undefined> {
    const failures: unknown[] = [];
    let hasResponse = false;
    const known = new Map<string, Repository>();
    const repositoryAt = (endpoint: Endpoint) =>
      known.getOrInsertComputed(endpoint.baseUrl, () => new Repository(this.http, endpoint, reference, credentials));
    const all = async () => (await Array.fromAsync(this.endpoints(reference.registry))).map(repositoryAt);
    for await (const endpoint of this.endpoints(reference.registry, signal)) {
      const repository = repositoryAt(endpoint);
      try {
        const resolved = await repository.resolve(signal);
        if (resolved) return registryImage(resolved, { http: this.http, first: repository, all });
      } catch (error) {
        failures.push(error);
      }
      hasResponse ||= repository.hasResponded;
    }
    if (failures.length === 0) return undefined;
    const [cause] = failures;
    throw new (hasResponse ? CriError : RegistryUnreachableError)(
      'unknown',
      `failed to resolve reference "${formatImageReference(reference)}": ${causeOf(cause)}`,
      { cause },
    );
  }

  private async *endpoints(registry: string, signal?: AbortSignal): AsyncGenerator<Endpoint> {
    // A mirror may stand for several registries.
    for (const baseUrl of this.config.mirrors?.[registry] ?? []) yield { baseUrl, query: `?ns=${registry}` };
    const host = registry === 'docker.io' ? 'registry-1.docker.io' : registry;
    const isLocal = isLoopback(host.replace(/:\d+$/, ''));
    const isPlain =
      this.config.insecureHosts?.includes(host) || (isLocal && !(await this.http.speaksTls(host, signal)));
    yield { baseUrl: `${isPlain ? 'http' : 'https'}://${host}`, trustsLoopback: isLocal };
  }
}

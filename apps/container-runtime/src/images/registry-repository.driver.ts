import type { IncomingMessage } from 'node:http';
import type { ImageReference } from '@orrery/cri';
import type { RegistryCredentials } from '../cri-service/images.ts';
import { digestOf, mediaTypes } from './image-manifest.ts';
import type { FoundImage } from './image-source.ts';
import {
  causeOf,
  discard,
  isTransient,
  type RegistryHttp,
  type RegistryRequest,
  type RegistryResponse,
  readDocument,
  statusText,
} from './registry-http.driver.ts';
import { authorizationFor } from './registry-login.ts';

export const acceptManifests = {
  accept: [mediaTypes.ociIndex, mediaTypes.dockerManifestList, mediaTypes.ociManifest, mediaTypes.dockerManifest].join(
    ', ',
  ),
};
/** Hosts that one request logs in to, along its redirects. */
const loginsMax = 5;

/** A registry, or a mirror of it. */
export interface Endpoint {
  readonly baseUrl: string;
  readonly query?: string;
  readonly trustsLoopback?: boolean;
}

export type Resolved = Pick<FoundImage, 'digest' | 'document'>;

/** One repository at one endpoint. Remembers the token of each host that has asked for one. */
export class Repository {
  hasResponded = false;
  private readonly authorizations = new Map<string, string>();
  private readonly url: string;

  constructor(
    private readonly http: RegistryHttp,
    private readonly endpoint: Endpoint,
    private readonly reference: ImageReference,
    private readonly credentials: RegistryCredentials | undefined,
  ) {
    this.url = `${endpoint.baseUrl}/v2/${reference.repository}`;
  }

  /** By HEAD, which Docker Hub does not count as a pull. GET is for registries that do not tell the digest, and for the text of a failure. */
  async resolve(signal?: AbortSignal): Promise<Resolved | undefined> {
    const path = `manifests/${this.reference.digest ?? this.reference.tag}`;
    const head = (await this.request(path, { method: 'HEAD', headers: acceptManifests, signal })).resume();
    if (head.statusCode === 404) return undefined;
    const told = String(head.headers['docker-content-digest']);
    if (head.statusCode === 200 && /^sha256:[a-f0-9]{64}$/.test(told)) return this.found(told);
    const response = await this.request(path, {
      headers: acceptManifests,
      signal,
      ...(isTransient(head) && { attemptsMax: 1 }),
    });
    if (response.statusCode === 404) return void discard(response);
    const document = await readDocument(await this.successful(response, path));
    return this.found(digestOf(document), document);
  }

  private found(digest: string, document?: Uint8Array): Resolved {
    if (this.reference.digest !== undefined && digest !== this.reference.digest)
      throw new Error(`the registry answered with ${digest} instead`);
    return { digest, document };
  }

  /** Resolves with a 200 or 206. */
  async get(path: string, headers: Record<string, string>): Promise<IncomingMessage> {
    return this.successful(await this.request(path, { headers }), path);
  }

  private async successful(response: IncomingMessage, path: string): Promise<IncomingMessage> {
    const { statusCode } = response;
    if (statusCode === 200 || statusCode === 206) return response;
    const problem =
      statusCode === 401 || statusCode === 403
        ? 'pull access denied, repository does not exist or may require authorization: authorization failed'
        : `unexpected status from GET request to ${this.url}/${path}`;
    throw new Error(`${problem}: ${await statusText(response)}`);
  }

  /** Each request may log in once to each host: tokens expire within minutes. */
  private async request(path: string, request: RegistryRequest): Promise<RegistryResponse> {
    const challenged = new Set<string>();
    for (;;) {
      const response = await this.send(path, request);
      this.hasResponded = true;
      const { statusCode, origin } = response;
      if (statusCode !== 401 || challenged.has(origin) || challenged.size === loginsMax) return response;
      challenged.add(origin);
      const authorization = await this.logIn(response, request.signal);
      if (authorization === undefined) return response;
      discard(response);
      this.authorizations.set(origin, authorization);
    }
  }

  private async send(path: string, request: RegistryRequest): Promise<RegistryResponse> {
    const { query = '', trustsLoopback } = this.endpoint;
    const url = `${this.url}/${path}`;
    try {
      return await this.http.send(new URL(url + query), {
        ...request,
        authorizations: this.authorizations,
        trustsLoopback,
      });
    } catch (cause) {
      const verb = request.method === 'HEAD' ? 'Head' : 'Get';
      throw new Error(`failed to do request: ${verb} "${url}": ${causeOf(cause)}`, { cause });
    }
  }

  /** The credentials of the pull are not for a host that a redirect names: that gets an anonymous token. */
  private async logIn(response: RegistryResponse, signal?: AbortSignal): Promise<string | undefined> {
    try {
      return await authorizationFor(this.http, {
        challenge: response.headers['www-authenticate'] ?? '',
        repository: this.reference.repository,
        credentials: response.origin === new URL(this.url).origin ? this.credentials : undefined,
        trustsLoopback: this.endpoint.trustsLoopback,
        signal,
      });
    } catch (error) {
      discard(response);
      throw error;
    }
  }
}

import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { CriError, formatImageReference, type ImageReference } from '@orrery/cri';
import type { RegistriesConfig } from '../container-runtime.config.ts';
import type { RegistryCredentials } from '../cri-service/images.ts';
import { mediaTypes } from './image-manifest.ts';
import type { FoundImage, ImageSource } from './image-source.ts';
import { isLoopback, RegistryHttp, readDocument } from './registry-http.driver.ts';

const acceptManifests = [
  mediaTypes.ociIndex,
  mediaTypes.dockerManifestList,
  mediaTypes.ociManifest,
  mediaTypes.dockerManifest,
].join(', ');

/** Registries that speak the OCI distribution protocol: with tokens, mirrors, and TLS unless told otherwise. */
export class RegistrySource implements ImageSource {
  private readonly http: RegistryHttp;

  constructor(
    private readonly config: RegistriesConfig,
    environment = process.env,
    nodeNetwork?: string,
  ) {
    this.http = new RegistryHttp(config.silenceMaxMs ?? 60_000, environment, nodeNetwork);
  }

  async find(reference: ImageReference, credentials: RegistryCredentials | undefined): Promise<FoundImage | undefined> {
    let failure: CriError | undefined;
    for (const baseUrl of this.baseUrls(reference.registry)) {
      // A mirror may stand for several registries.
      const query = this.config.mirrors?.[reference.registry]?.includes(baseUrl) ? `?ns=${reference.registry}` : '';
      const repository = new Repository(
        this.http,
        `${baseUrl}/v2/${reference.repository}`,
        query,
        reference,
        credentials,
      );
      try {
        const found = await repository.resolve();
        if (found) return found;
      } catch (error) {
        if (!(error instanceof CriError)) throw error;
        failure ??= error;
      }
    }
    if (failure) throw failure;
    return undefined;
  }

  private baseUrls(registry: string): string[] {
    const host = registry === 'docker.io' ? 'registry-1.docker.io' : registry;
    const name = host.replace(/:\d+$/, '');
    const plain = this.config.insecureHosts?.includes(host) || isLoopback(name);
    return [...(this.config.mirrors?.[registry] ?? []), `${plain ? 'http' : 'https'}://${host}`];
  }
}

/** One repository at one host. Remembers the token that it was given. */
class Repository {
  private authorization: string | undefined;

  constructor(
    private readonly http: RegistryHttp,
    private readonly url: string,
    private readonly query: string,
    private readonly reference: ImageReference,
    private readonly credentials: RegistryCredentials | undefined,
  ) {}

  async resolve(): Promise<FoundImage | undefined> {
    const response = await this.get(`manifests/${this.reference.digest ?? this.reference.tag}`, acceptManifests);
    if (response.statusCode === 404) return void response.destroy();
    const document = await this.body(response);
    const digest = `sha256:${createHash('sha256').update(document).digest('hex')}`;
    if (this.reference.digest !== undefined && digest !== this.reference.digest)
      throw this.failure(`the registry answered with ${digest} instead`);
    return {
      digest,
      document,
      manifest: async (of) => this.body(await this.get(`manifests/${of}`, acceptManifests)),
      blob: (of) => this.blob(of),
      fromRegistry: true,
    };
  }

  private async *blob(digest: string): AsyncGenerator<Uint8Array> {
    const response = await this.get(`blobs/${digest}`, '*/*');
    this.mustBeOk(response, `unexpected status code ${this.url}/blobs/${digest}`);
    try {
      yield* response;
    } catch (cause) {
      throw new CriError('unknown', `failed to copy ${digest}: ${causeOf(cause)}`, { cause });
    }
  }

  private async body(response: IncomingMessage): Promise<Uint8Array> {
    const isDenied = response.statusCode === 401 || response.statusCode === 403;
    this.mustBeOk(
      response,
      isDenied
        ? 'pull access denied, repository does not exist or may require authorization: authorization failed'
        : `unexpected status from GET request to ${this.url}`,
    );
    return readDocument(response);
  }

  private mustBeOk(response: IncomingMessage, problem: string): void {
    if (response.statusCode === 200) return;
    response.destroy();
    throw this.failure(`${problem}: ${response.statusCode} ${response.statusMessage}`);
  }

  /** Each request may ask for a token once: they run out within minutes. */
  private async get(path: string, accept: string): Promise<IncomingMessage> {
    const response = await this.fetch(path, accept);
    if (response.statusCode !== 401) return response;
    response.destroy();
    this.authorization = await this.authorize(response.headers['www-authenticate'] ?? '');
    return this.authorization === undefined ? response : this.fetch(path, accept);
  }

  private async fetch(path: string, accept: string): Promise<IncomingMessage> {
    const headers: Record<string, string> = { accept, 'user-agent': 'orrery' };
    if (this.authorization !== undefined) headers.authorization = this.authorization;
    try {
      return await this.http.send(new URL(`${this.url}/${path}${this.query}`), { headers });
    } catch (error) {
      throw this.failure(`failed to do request: Head "${this.url}/${path}": ${causeOf(error)}`, error);
    }
  }

  /** Answers a challenge: with the credentials themselves, or with a token that they are good for. */
  private async authorize(challenge: string): Promise<string | undefined> {
    const { credentials } = this;
    if (credentials?.kind === 'bearer') return `Bearer ${credentials.token}`;
    const basic = credentials?.kind === 'basic' ? encodeBasic(credentials) : undefined;
    if (/^basic/i.test(challenge)) return basic;
    const parameters = new Map(
      [...challenge.matchAll(/(\w+)="([^"]*)"/g)].map(([, key = '', value = '']) => [key, value]),
    );
    const realm = parameters.get('realm');
    if (!/^bearer/i.test(challenge) || realm === undefined) return undefined;
    const service = parameters.get('service') ?? '';
    const scope = parameters.get('scope') ?? `repository:${this.reference.repository}:pull`;
    const response =
      credentials?.kind === 'identityToken'
        ? await this.http.send(new URL(realm), {
            headers: { 'content-type': 'application/x-www-form-urlencoded' },
            form: new URLSearchParams({
              grant_type: 'refresh_token',
              service,
              scope,
              refresh_token: credentials.token,
              client_id: 'orrery',
            }),
          })
        : await this.http.send(
            new URL(`${realm}${realm.includes('?') ? '&' : '?'}${new URLSearchParams({ service, scope })}`),
            {
              headers: basic ? { authorization: basic } : {},
            },
          );
    this.mustBeOk(response, 'failed to authorize: failed to fetch oauth token: unexpected status');
    const answer = JSON.parse((await readDocument(response)).toString()) as { token?: string; access_token?: string };
    return `Bearer ${answer.token ?? answer.access_token ?? ''}`;
  }

  private failure(why: string, cause?: unknown): CriError {
    const full = formatImageReference(this.reference);
    return new CriError('unknown', `failed to resolve reference "${full}": ${why}`, { cause });
  }
}

function encodeBasic({ username, password }: { username: string; password: string }): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
}

/** A connection that failed at several addresses has only a code. */
function causeOf(error: unknown): string {
  const { message, code } = error as NodeJS.ErrnoException;
  return message || code || String(error);
}

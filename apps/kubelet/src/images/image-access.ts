import { createHash } from 'node:crypto';
import type { Pod } from '@orrery/api/objects';
import { parseImageReference } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import type { Disk } from '@orrery/runtime';
import type { ObjectSource } from '../environment/object-source.ts';
import type { PodEvents } from '../events/pod-events.ts';
import type { CredentialProviders } from './credential-providers.ts';
import { type Login, loginsFor, loginsOfSecret } from './registry-logins.ts';

/** For each image; a pod with an older login asks the registry again. */
const loginsKeptMax = 100;

/** Pulls with a pod's logins, and remembers which images needed one: other pods of the node do not get those for nothing. */
export class ImageAccess {
  /** Image id → hashes of the logins that have pulled it; none where every pod may use it. */
  private readonly known = new Map<string, readonly string[]>();

  constructor(
    private readonly objects: Pick<ObjectSource, 'secret'>,
    private readonly events: PodEvents,
    private readonly disk: Disk,
    private readonly providers: CredentialProviders | undefined,
  ) {}

  /** Whether the pod may use an image that is on the node without asking its registry. */
  async mayUse(pod: Pod, image: string, imageId: string): Promise<boolean> {
    const proven = await this.provenFor(imageId);
    return proven.length === 0 || (await this.loginsOf(pod, image)).some((login) => proven.includes(hashOf(login)));
  }

  /**
   * Tries the pod's logins, then the node's; without any, none. Throws the first failure. `find`: what the name stands for on the node. `isFallback`:
   * the runtime took a loaded image, which proves no login, and is the result only if no other login gets the registry's.
   */
  async pull<T extends { readonly id: string }>(
    pod: Pod,
    image: string,
    find: () => Promise<T | undefined>,
    pullWith: (auth: cri.AuthConfig | undefined) => Promise<T>,
    isFallback: (pulled: T) => boolean,
  ): Promise<T> {
    const reference = parseImageReference(image);
    const own = await this.loginsOf(pod, image);
    const all = [...own, ...loginsFor((await this.providers?.logins(reference)) ?? [], reference)];
    const presentId = own.length > 0 ? (await find())?.id : undefined;
    let failure: unknown;
    let fallback: T | undefined;
    for (const login of all.length > 0 ? all : [undefined]) {
      try {
        const pulled = await pullWith(login && toAuth(login));
        if (isFallback(pulled)) {
          fallback = pulled;
          continue;
        }
        const proven = await this.provenFor(pulled.id);
        if (!login || !own.includes(login)) await this.remember(pulled.id, []);
        else if (proven.length > 0 || pulled.id !== presentId)
          await this.remember(pulled.id, [...new Set([...proven, hashOf(login)])].slice(-loginsKeptMax));
        return pulled;
      } catch (error) {
        failure ??= error;
      }
    }
    if (!fallback) throw failure;
    await this.remember(fallback.id, []);
    return fallback;
  }

  /** The image has left the node. */
  async forget(imageId: string): Promise<void> {
    this.known.delete(imageId);
    await this.disk.remove(fileOf(imageId));
  }

  private async loginsOf(pod: Pod, image: string): Promise<Login[]> {
    const names = (pod.spec.imagePullSecrets ?? []).flatMap(({ name }) => name || []);
    const secrets = await Promise.all(
      names.map((name) => this.objects.secret(pod.metadata.namespace ?? '', name).catch(() => undefined)),
    );
    const missing = names.filter((_name, at) => !secrets[at]).join(', ');
    if (missing)
      this.events.event(
        pod,
        'Warning',
        'FailedToRetrieveImagePullSecret',
        `Unable to retrieve some image pull secrets (${missing}); attempting to pull the image may not succeed.`,
      );
    return loginsFor(
      secrets.flatMap((secret) => (secret ? loginsOfSecret(secret) : [])),
      parseImageReference(image),
    );
  }

  private async provenFor(imageId: string): Promise<readonly string[]> {
    if (!this.known.has(imageId)) {
      const stored = await this.disk.readFile(fileOf(imageId));
      if (!this.known.has(imageId)) this.known.set(imageId, stored ? Buffer.from(stored).toString().split('\n') : []);
    }
    return this.known.get(imageId) ?? [];
  }

  private async remember(imageId: string, hashes: readonly string[]): Promise<void> {
    const text = hashes.join('\n');
    if (text === this.known.get(imageId)?.join('\n')) return;
    this.known.set(imageId, hashes);
    await (text ? this.disk.writeFile(fileOf(imageId), Buffer.from(text)) : this.disk.remove(fileOf(imageId)));
  }
}

function toAuth({ username, password }: Login): cri.AuthConfig {
  return { username, password, auth: '', serverAddress: '', identityToken: '', registryToken: '' };
}

function hashOf({ username, password }: Login): string {
  return createHash('sha256').update(`${username}\0${password}`).digest('hex');
}

function fileOf(imageId: string): string {
  return `private-images/${encodeURIComponent(imageId)}`;
}

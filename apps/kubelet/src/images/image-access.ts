import { createHash } from 'node:crypto';
import type { Pod } from '@orrery/api/objects';
import { parseImageReference } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import type { ObjectSource } from '../environment/object-source.ts';
import type { PodEvents } from '../events/pod-events.ts';
import type { CredentialProviders } from './credential-providers.ts';
import type { PullRecords } from './pull-records.ts';
import { type Login, loginsFor, loginsOfSecret } from './registry-logins.ts';
import type { VerificationPolicy } from './verification-policy.ts';

/** For each image; a pod with an older login asks the registry again. */
const loginsKeptMax = 100;
/** In place of a login's hash: the pull needed none of a pod's. */
const everyPod = '*';

/** Pulls with a pod's logins, and remembers which images needed one: other pods of the node do not get those for nothing. */
export class ImageAccess {
  constructor(
    private readonly objects: Pick<ObjectSource, 'secret'>,
    private readonly events: PodEvents,
    private readonly records: PullRecords,
    private readonly policy: VerificationPolicy,
    private readonly providers: CredentialProviders | undefined,
  ) {}

  /** Whether the pod may use an image that is on the node without asking its registry. */
  async mayUse(pod: Pod, image: string, imageId: string): Promise<boolean> {
    const proven = await this.records.loginsOf(imageId);
    if (proven.includes(everyPod) || !this.policy.needsCredentials(image, proven.length === 0)) return true;
    if ((await this.loginsOf(pod, image)).some((login) => proven.includes(hashOf(login)))) return true;
    const account = await this.providers?.accountOf(pod, parseImageReference(image));
    return account !== undefined && proven.includes(account);
  }

  /**
   * Tries the pod's logins, then the node's; without any, none. Throws the first failure. `isFallback`: the runtime took a loaded image, which proves no
   * login, and is the result only if no other login gets the registry's.
   */
  async pull<T extends { readonly id: string }>(
    pod: Pod,
    image: string,
    pullWith: (auth: cri.AuthConfig | undefined) => Promise<T>,
    isFallback: (pulled: T) => boolean,
  ): Promise<T> {
    const reference = parseImageReference(image);
    const provided = loginsFor((await this.providers?.logins(pod, reference)) ?? [], reference);
    const own = [...(await this.loginsOf(pod, image)), ...provided.filter(({ account }) => account)];
    const all = [...own, ...provided.filter(({ account }) => !account)];
    const tryAll = async (openId?: string): Promise<T> => {
      let failure: unknown;
      let fallback: T | undefined;
      for (const login of all.length > 0 ? all : [undefined]) {
        try {
          const pulled = await pullWith(login && toAuth(login));
          if (isFallback(pulled)) {
            fallback = pulled;
            continue;
          }
          await this.remember(pulled.id, login && own.includes(login) ? login : undefined, pulled.id === openId);
          return pulled;
        } catch (error) {
          failure ??= error;
        }
      }
      if (!fallback) throw failure;
      if (!this.policy.verifiesPreloaded) await this.records.record(fallback.id, []);
      else if (!(await this.mayUse(pod, image, fallback.id)))
        throw (
          failure ??
          new Error('the registry did not confirm the loaded image, as imagePullCredentialsVerificationPolicy requires')
        );
      return fallback;
    };
    return own.length > 0 ? this.records.announcing(image, tryAll) : tryAll();
  }

  /** `login`: the pod's own, if the pull needed one. */
  private async remember(imageId: string, login: Login | undefined, wasUnrecorded: boolean): Promise<void> {
    const { verifiesPreloaded } = this.policy;
    if (!login) return this.records.record(imageId, verifiesPreloaded ? [everyPod] : []);
    const proven = await this.records.recordOf(imageId);
    if (proven.includes(everyPod) || (wasUnrecorded && !verifiesPreloaded)) return;
    await this.records.record(imageId, [...new Set([...proven, login.account ?? hashOf(login)])].slice(-loginsKeptMax));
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
}

function toAuth({ username, password }: Login): cri.AuthConfig {
  return { username, password, auth: '', serverAddress: '', identityToken: '', registryToken: '' };
}

function hashOf({ username, password }: Login): string {
  return createHash('sha256').update(`${username}\0${password}`).digest('hex');
}

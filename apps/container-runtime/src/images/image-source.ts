import { CriError, type ImageReference } from '@orrery/cri';
import type { RegistryCredentials } from '../cri-service/images.ts';

/** No request of a pull got a response. */
export class RegistryUnreachableError extends CriError {}

/** Where images come from. */
export interface ImageSource {
  /** Begins to get what `reference` names; `undefined` where this source does not have it. `signal` ends the search, not a download. */
  find(
    reference: ImageReference,
    credentials: RegistryCredentials | undefined,
    signal?: AbortSignal,
  ): Promise<FoundImage | undefined>;
}

export interface FoundImage {
  /** Of the manifest or index that the reference names. */
  readonly digest: string;
  /** That manifest or index, where finding the digest has already read it. */
  readonly document?: Uint8Array;
  /** That of `digest`, or one that the index names. */
  manifest(digest: string): Promise<Uint8Array>;
  /** `size` and `urls` are those of its descriptor. */
  blob(digest: string, size?: number, urls?: readonly string[]): AsyncIterable<Uint8Array>;
  /** Where blobs are files of this host, which need no copy. */
  readonly fileOf?: (digest: string) => string;
  /** Whether the digest is a registry's, good for `repoDigests`. */
  readonly fromRegistry: boolean;
}

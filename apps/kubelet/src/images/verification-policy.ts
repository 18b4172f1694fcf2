import { parseImageReference } from '@orrery/cri';
import type { ConfigurationFields } from '../configuration/configuration-fields.ts';

/** Upstream's `imagePullCredentialsVerificationPolicy`: whether a pod must show credentials for an image that is on the node. */
export interface VerificationPolicy {
  /** Some preloaded images need credentials, so a public pull has to be recorded too. */
  readonly verifiesPreloaded: boolean;
  needsCredentials(image: string, isPreloaded: boolean): boolean;
}

/** Throws `ConfigurationError`. */
export function readVerificationPolicy(fields: ConfigurationFields): VerificationPolicy {
  const name = fields.choice('imagePullCredentialsVerificationPolicy', [
    'NeverVerifyPreloadedImages',
    'NeverVerify',
    'NeverVerifyAllowlistedImages',
    'AlwaysVerify',
  ]);
  const listField = 'preloadedImagesVerificationAllowlist';
  const allowlist = fields.texts(listField);
  if (allowlist.length > 0 && name !== 'NeverVerifyAllowlistedImages')
    fields.refuse(listField, 'needs the policy NeverVerifyAllowlistedImages');
  const wrong = allowlist.find((pattern) => !/^[^\s*@/]+(\/[^\s*@/:]+)*(\/\*)?$/.test(pattern));
  if (wrong !== undefined)
    fields.refuse(listField, `names "${wrong}"; write an image without a tag or digest, or a prefix that ends in /*`);
  const isAllowed = (image: string): boolean => {
    const { registry, repository } = parseImageReference(image);
    const path = `${registry}/${repository}`;
    return allowlist.some((pattern) =>
      pattern.endsWith('/*') ? path.startsWith(pattern.slice(0, -1)) : path === pattern,
    );
  };
  const verifiesPreloaded = name === 'AlwaysVerify' || name === 'NeverVerifyAllowlistedImages';
  return {
    verifiesPreloaded,
    needsCredentials: (image, isPreloaded) =>
      name !== 'NeverVerify' && (!isPreloaded || (verifiesPreloaded && !isAllowed(image))),
  };
}

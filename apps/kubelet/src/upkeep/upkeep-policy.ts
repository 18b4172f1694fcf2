import type { Milliseconds } from '@orrery/runtime';
import { ConfigurationFields } from '../configuration/configuration-fields.ts';
import type { ImagePolicy } from '../images/image-collector.ts';
import { readVerificationPolicy, type VerificationPolicy } from '../images/verification-policy.ts';
import type { LogPolicy } from '../logs/log-rotation.driver.ts';

/** What the kubelet's configuration says of images and logs. */
export interface UpkeepPolicy {
  readonly images: ImagePolicy;
  readonly pullsAtOnceMax: number;
  readonly verification: VerificationPolicy;
  /** Upstream has these two as flags. */
  readonly credentialProviders: { readonly file: string; readonly binFolder: string } | undefined;
  readonly logs: LogPolicy;
  readonly logInterval: Milliseconds;
}

/** Throws `ConfigurationError`. */
export function readUpkeepPolicy(document: Readonly<Record<string, unknown>> = {}): UpkeepPolicy {
  const fields = new ConfigurationFields(document);
  const highPercent = fields.integer('imageGCHighThresholdPercent') ?? 85;
  const lowPercent = fields.integer('imageGCLowThresholdPercent') ?? 80;
  if (highPercent > 100 || highPercent <= lowPercent)
    fields.refuse('imageGCHighThresholdPercent', 'must be above imageGCLowThresholdPercent and at most 100');
  const file = fields.text('imageCredentialProviderConfig');
  const binField = 'imageCredentialProviderBinDir';
  return {
    images: {
      highPercent,
      lowPercent,
      ageMin: fields.duration('imageMinimumGCAge') || 120_000,
      unusedMax: fields.duration('imageMaximumGCAge') ?? 0,
    },
    pullsAtOnceMax: fields.flag('serializeImagePulls') ? 1 : (fields.integer('maxParallelImagePulls', 1) ?? 5),
    verification: readVerificationPolicy(fields),
    credentialProviders: file
      ? { file, binFolder: fields.text(binField) ?? fields.refuse(binField, 'is required') }
      : undefined,
    logs: {
      bytesMax: fields.quantity('containerLogMaxSize')?.toNumber() || 10 * 1024 * 1024,
      filesMax: fields.integer('containerLogMaxFiles', 2) ?? 5,
    },
    // The names of rotated files count seconds.
    logInterval: Math.max(1000, fields.duration('containerLogMonitorInterval') || 10_000),
  };
}

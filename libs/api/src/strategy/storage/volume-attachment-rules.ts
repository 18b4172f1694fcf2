import {
  type FieldError,
  forbiddenField,
  invalidTexts,
  invalidValue,
  required,
  tooLong,
} from '../../errors/field-error.ts';
import type { VolumeAttachment } from '../../generated/kinds.ts';
import type { VolumeAttachmentSource, VolumeAttachmentStatus, VolumeError } from '../../generated/storage-v1.ts';
import { dnsSubdomainErrors } from '../../selectors/label-format.ts';
import { validateGivenFormat } from '../field-validation.ts';
import { validateImmutableObject } from '../internal-value/internal-value.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateGenerateName } from '../object-meta/object-meta-validation.ts';
import { keepMetadata } from '../object-meta/status-metadata.ts';
import { ratcheting } from '../ratcheting.ts';
import { validateInlineVolume } from './persistent-volume-rules.ts';
import { validateCsiDriverName } from './volume-source-validators.ts';

const metadataSizeMaxBytes = 256 * 1024;
const messageLengthMax = 1024;
const oneSourceText = 'must specify exactly one of inlineVolumeSpec and persistentVolumeName';

export const volumeAttachmentRules: KindRules<VolumeAttachment> = {
  allowsUnconditionalUpdate: false,
  prepareForStatusUpdate: keepMetadata,
  prepareForCreate: (attachment) => {
    attachment.status = { attached: false };
  },
  validate: ({ spec, status }, old) => [
    ...(spec.attacher ? [] : [required('spec.attacher')]),
    ...validateSource(spec.source ?? {}, 'spec.source'),
    ...invalidTexts('spec.nodeName', spec.nodeName ?? '', dnsSubdomainErrors(spec.nodeName ?? '')),
    ...validateStatus(status),
    ...(old ? [] : validateNames(spec)),
  ],
  validateUpdate: ({ spec }, old) => validateImmutableObject('storage.v1.VolumeAttachmentSpec', spec, old.spec, 'spec'),
  validateStatusUpdate: ({ metadata, status }) => [
    ...validateGenerateName(metadata, dnsSubdomainErrors),
    ...validateStatus(status),
  ],
};

function validateSource(
  { inlineVolumeSpec, persistentVolumeName }: VolumeAttachmentSource,
  path: string,
): FieldError[] {
  if (inlineVolumeSpec && persistentVolumeName !== undefined) return [forbiddenField(path, oneSourceText)];
  if (inlineVolumeSpec) return ratcheting(validateInlineVolume(inlineVolumeSpec, `${path}.inlineVolumeSpec`));
  if (persistentVolumeName === undefined) return [required(path, oneSourceText)];
  const field = `${path}.persistentVolumeName`;
  return persistentVolumeName === '' ? [required(field, 'must specify non empty persistentVolumeName')] : [];
}

function validateNames({ attacher, source }: VolumeAttachment['spec']): FieldError[] {
  return [
    ...validateCsiDriverName(attacher, 'spec.attacher').filter(({ type }) => type !== 'required'),
    ...validateGivenFormat(source?.persistentVolumeName, dnsSubdomainErrors, 'spec.source.persistentVolumeName'),
  ];
}

function validateStatus({
  attachmentMetadata,
  attachError,
  detachError,
}: Partial<VolumeAttachmentStatus>): FieldError[] {
  const entries = Object.entries(attachmentMetadata ?? {});
  const sizeBytes = entries.reduce((sum, [key, value]) => sum + Buffer.byteLength(key) + Buffer.byteLength(value), 0);
  return [
    ...(sizeBytes > metadataSizeMaxBytes ? [tooLong('status.attachmentMetadata', metadataSizeMaxBytes)] : []),
    ...validateVolumeError(attachError, 'status.attachError'),
    ...validateVolumeError(detachError, 'status.detachError'),
  ];
}

function validateVolumeError(error: VolumeError | undefined, path: string): FieldError[] {
  const { message = '', errorCode = 0 } = error ?? {};
  return [
    // Upstream names the limit of the metadata here.
    ...(message.length > messageLengthMax ? [tooLong(`${path}.message`, metadataSizeMaxBytes)] : []),
    ...(errorCode < 0
      ? [invalidValue(`${path}.errorCode`, errorCode, 'must be between 0 and 2147483647, inclusive')]
      : []),
  ];
}

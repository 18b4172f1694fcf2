import { type FieldError, invalidValue } from '../../errors/field-error.ts';
import type { KeyToPath, Volume, VolumeProjection } from '../../generated/kinds.ts';
import { checkEach } from '../field-validation.ts';
import { validateId } from './id-validation.ts';

const modeText = 'must be a number between 0 and 01777 (octal), both inclusive';
const fileSources = ['secret', 'configMap', 'downwardAPI'] as const;
const credentialSources = ['serviceAccountToken', 'clusterTrustBundle', 'podCertificate'] as const;

/** The mode of an emptyDir, and the owners of the files that the kubelet writes. */
export function validateVolumePermissions(volume: Volume, path: string): FieldError[] {
  const mode = volume.emptyDir?.mode ?? 0;
  return [
    ...(mode < 0 || mode > 0o1777 ? [invalidValue(`${path}.emptyDir.mode`, mode, modeText)] : []),
    ...[...fileSources, 'projected' as const].flatMap((kind) =>
      validateId(volume[kind]?.defaultUser, `${path}.${kind}.defaultUser`),
    ),
    ...validateItems(volume, path),
    ...checkEach(volume.projected?.sources, `${path}.projected.sources`, validateProjection),
  ];
}

function validateProjection(source: VolumeProjection, path: string): FieldError[] {
  return [
    ...validateItems(source, path),
    ...credentialSources.flatMap((kind) => validateId(source[kind]?.user, `${path}.${kind}.user`)),
  ];
}

/** Upstream's paths leave out the index of a downward API item. */
function validateItems(source: Volume | VolumeProjection, path: string): FieldError[] {
  return fileSources.flatMap((kind) =>
    (source[kind]?.items ?? []).flatMap(({ user }: Pick<KeyToPath, 'user'>, i) =>
      validateId(user, `${path}.${kind}${kind === 'downwardAPI' ? '' : `.items[${i}]`}.user`),
    ),
  );
}

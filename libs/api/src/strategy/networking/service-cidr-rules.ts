import { type FieldError, invalidValue, required } from '../../errors/field-error.ts';
import type { ServiceCIDR } from '../../generated/kinds.ts';
import type { ServiceCIDRSpec } from '../../generated/networking-v1.ts';
import { asSent } from '../../schema/sent-empty.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateImmutable } from '../object-meta/object-meta-validation.ts';
import { keepMetadata } from '../object-meta/status-metadata.ts';
import { isDualStack, validateCidr } from '../service/ip-validation.ts';
import { standardCidr } from '../service/legacy-ip-fields.ts';
import { validateCanonicalNetwork } from './canonical-ip-validation.ts';

const cidrCountMax = 2;

export const serviceCidrRules: KindRules<ServiceCIDR> = {
  protectsStatusWith: 'ServiceCIDRStatusFieldWiping',
  prepareForStatusUpdate: keepMetadata,
  validate: ({ spec }, old) => (old ? [] : validateCidrs(spec, 'spec.cidrs')),
  validateUpdate: ({ spec }, old) => validateCidrsUpdate(spec, old.spec.cidrs ?? [], 'spec.cidrs'),
};

/** Ranges stay, but a single one may be joined by one of the other family. */
function validateCidrsUpdate(spec: ServiceCIDRSpec, old: readonly string[], path: string): FieldError[] {
  const { cidrs = [] } = spec;
  const grows = old.length === 1 && cidrs.length === cidrCountMax;
  if (!grows && cidrs.length !== old.length) return validateImmutable(asSent(spec).cidrs, old, path);
  const changes = old.flatMap((cidr, i) => validateImmutable(cidrs[i], cidr, `${path}[${i}]`));
  return grows ? [...changes, ...validateCidrs(spec, path)] : changes;
}

/** The whole spec is shown, by the names of its Go fields, as upstream shows it. */
function validateCidrs({ cidrs = [] }: ServiceCIDRSpec, path: string): FieldError[] {
  const shown = { CIDRs: cidrs };
  if (cidrs.length === 0) return [required(path, 'at least one CIDR required')];
  if (cidrs.length > cidrCountMax) return [invalidValue(path, shown, 'may only hold up to 2 values')];
  const errors = cidrs.flatMap((cidr, i) => validateCanonicalNetwork(cidr, `${path}[${i}]`));
  const readable = cidrs.map(standardCidr).filter((cidr) => validateCidr(cidr, path).length === 0);
  if (readable.length < 2 || isDualStack(readable)) return errors;
  const text = 'may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64';
  return [...errors, invalidValue(path, cidrs, text)];
}

import type { FieldError } from '../../errors/field-error.ts';
import type { Probe } from '../../generated/kinds.ts';
import { validateGivenChoice } from '../choice-validation.ts';
import { validatePortNumber } from './port-validation.ts';

export function validateGrpcProbe({ port, mode }: NonNullable<Probe['grpc']>, path: string): FieldError[] {
  return [
    ...validatePortNumber(port, `${path}.port`),
    ...validateGivenChoice(mode, ['Plaintext', 'TLS'], `${path}.mode`),
  ];
}

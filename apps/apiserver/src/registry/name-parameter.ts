import { badRequest, goQuote, pathSegmentErrors } from '@orrery/api';

/** Throws `BadRequest` for a name that cannot be looked up. */
export function checkNameParameter(name: string): void {
  if (name === '') throw badRequest('Name parameter required.');
  const errors = pathSegmentErrors(name);
  if (errors.length > 0) throw badRequest(`Name parameter invalid: ${goQuote(name)}: ${errors.join(';')}`);
}

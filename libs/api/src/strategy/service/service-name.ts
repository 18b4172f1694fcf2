import { isEnabled } from '../../release/current-release.ts';
import { dns1035LabelErrors, dnsLabelErrors } from '../../selectors/label-format.ts';

/** Only RelaxedServiceNameValidation lets a name start with a digit. */
export function serviceNameErrors(name: string): string[] {
  return isEnabled('RelaxedServiceNameValidation') ? dnsLabelErrors(name) : dns1035LabelErrors(name);
}

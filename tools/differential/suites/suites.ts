import type { Suite } from '../run/suite.ts';
import { admission } from './admission/suite.ts';
import { apply } from './apply/suite.ts';
import { crdLife } from './crd-life/suite.ts';
import { customResources } from './custom-resources/suite.ts';
import { fields } from './fields/suite.ts';
import { options } from './options/suite.ts';

export const suites: readonly Suite[] = [fields, customResources, apply, admission, options, crdLife];

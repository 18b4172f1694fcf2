import { it } from '@jest/globals';

it(['computed [needs', 'sh]'].join(' '), () => undefined);

import type { Suite } from '../../run/suite.ts';

export const apply: Suite = { name: 'apply', scripts: () => [] };

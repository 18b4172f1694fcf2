import type { Suite } from '../../run/suite.ts';

export const fields: Suite = { name: 'fields', scripts: () => [] };

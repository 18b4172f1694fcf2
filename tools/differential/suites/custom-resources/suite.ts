import type { Suite } from '../../run/suite.ts';

export const customResources: Suite = { name: 'custom-resources', scripts: () => [] };

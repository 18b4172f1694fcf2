import type { Suite } from '../../run/suite.ts';

export const admission: Suite = { name: 'admission', scripts: () => [] };

import type { Figure } from './figure.ts';

/** What users wait for. Other figures have no target, and must not get worse. A ratio has both sides measured in one run. */
export const standingTargets = {
  envtestStart: { name: 'start of orrery envtest, against upstream', unit: '×', target: 1 / 4 },
  chartReady: {
    name: 'from nothing to a chart with a real database Ready, images present, against upstream',
    unit: '×',
    target: 1 / 3,
  },
  chartRestore: {
    name: 'back to that state by a restore with its data, against a reinstall',
    unit: '×',
    target: 1 / 3,
  },
  chartFromFile: {
    name: 'from a snapshot file to a seeded chart with a replicated database, against installing and seeding it on upstream',
    unit: '×',
    target: 1 / 5,
  },
  chartReset: {
    name: 'back to that state by a restore, against reinstalling and seeding on upstream',
    unit: '×',
    target: 1 / 5,
  },
  dockerStart: { name: 'start to Ready with --driver docker, beyond a native start', unit: 's', target: 2 },
  dockerImage: { name: "the Docker driver's image, uncompressed", unit: 'MB', target: 300 },
  idleDay: { name: 'an idle day in a test cluster, in virtual time', unit: 's', target: 3 },
  problems: { name: 'the problems of 5,000 pods', unit: 's', target: 2 },
  explorePlan: {
    name: 'the core plan of orrery explore, for an operator with 30 distinct writes',
    unit: 'min',
    target: 5,
  },
  hostLoss: { name: 'the stop of writes, DNS and Ingress when one of five hosts loses power', unit: 's', target: 5 },
  serverMemory: { name: 'idle memory of a server', unit: 'MB', target: 400 },
  workerMemory: { name: 'idle memory of a worker', unit: 'MB', target: 150 },
  npmTest: { name: 'npm test in a fresh clone', unit: 'min', target: 5 },
  ci: { name: 'all of CI', unit: 'min', target: 30 },
} satisfies Record<string, Omit<Figure, 'value'>>;

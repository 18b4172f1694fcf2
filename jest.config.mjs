import { bundleProduct } from './tools/bundle/bundle-product.ts';
import { productFolder } from './tools/bundle/product-folder.ts';
import { provideSeed } from './tools/test/seed.ts';

/** The tested package runs from its sources as they are; other packages come from one bundle, made anew for each run. */
const common = {
  testEnvironment: '<rootDir>/tools/test/product-environment.mjs',
  moduleNameMapper: {
    '^(@orrery/.+|@grpc/grpc-js|@nestjs/(common|core|microservices))$': `${productFolder}/$1.cjs`,
    '^fast-check$': '<rootDir>/tools/test/seeded-fast-check.ts',
  },
  extensionsToTreatAsEsm: ['.ts'],
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      {
        jsc: {
          parser: { syntax: 'typescript', decorators: true },
          transform: { legacyDecorator: true, decoratorMetadata: false },
          target: 'es2024',
        },
        module: { type: 'es6' },
      },
    ],
  },
  modulePathIgnorePatterns: ['/dist/'],
};

/** Tests that change the machine end in `.machine.test.ts` and run one after the other, as root. */
const machineTests = '\\.machine\\.test\\.ts$';
/** Tests that live many seeds of the simulator end in `.simulation.test.ts`; each keeps two cores busy by itself. */
const simulationTests = '\\.simulation\\.test\\.ts$';

export default async () => {
  provideSeed();
  // `npm test` runs Jest several times, and bundles once.
  if (process.env.ORRERY_TEST_BUNDLED === undefined) await bundleProduct();
  return {
    // Machines may be slow; what hangs ends all the same.
    testTimeout: 120_000,
    // Node does not give back the modules of finished test files, and spends more and more time on looking through them; a fresh process does.
    workerIdleMemoryLimit: '550MB',
    projects: [
      {
        ...common,
        displayName: 'parallel',
        roots: ['<rootDir>/apps', '<rootDir>/libs', '<rootDir>/test', '<rootDir>/tools'],
        testPathIgnorePatterns: ['/node_modules/', '/dist/', machineTests, simulationTests],
      },
      {
        ...common,
        displayName: 'machine',
        roots: ['<rootDir>/apps', '<rootDir>/libs', '<rootDir>/test', '<rootDir>/tools'],
        testRegex: machineTests,
        testPathIgnorePatterns: ['/node_modules/', '/dist/'],
      },
      {
        ...common,
        displayName: 'simulation',
        roots: ['<rootDir>/libs/sim'],
        testRegex: simulationTests,
        testPathIgnorePatterns: ['/node_modules/', '/dist/'],
      },
    ],
  };
};

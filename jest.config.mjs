import { bundleProduct } from './tools/bundle/bundle-product.ts';
import { productFolder } from './tools/bundle/product-folder.ts';
import { provideSeed } from './tools/test/seed.ts';
import { provideShortTmpdir } from './tools/test/short-tmpdir.ts';

/** The tested package runs from its sources as they are; other packages come from one bundle, made anew for each run. */
const settings = {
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
          target: 'esnext',
        },
        module: { type: 'es6' },
      },
    ],
  },
  // Each run has a temporary directory of its own.
  cacheDirectory: '<rootDir>/node_modules/.cache/jest',
  modulePathIgnorePatterns: ['/dist/'],
  roots: ['<rootDir>/apps', '<rootDir>/libs', '<rootDir>/test', '<rootDir>/tools'],
  testPathIgnorePatterns: ['/node_modules/', '/dist/'],
  testSequencer: '<rootDir>/tools/test/file-order.ts',
};

export default async () => {
  provideSeed();
  provideShortTmpdir();
  // `npm test` runs Jest several times, and bundles once.
  if (process.env.ORRERY_TEST_BUNDLED === undefined) await bundleProduct();
  return {
    ...settings,
    // Machines may be slow; what hangs ends all the same.
    testTimeout: 120_000,
    // Node does not give back the modules of finished test files, and spends more and more time on looking through them; a fresh process does.
    workerIdleMemoryLimit: '550MB',
  };
};

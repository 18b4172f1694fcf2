import { readFileSync } from 'node:fs';
import { enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { runInContext } from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';
import { acceptForeignErrors } from '../bundle/foreign-errors.cjs';
import { loadEntry, loadWithOwnNest } from '../bundle/load-product.cjs';
import { productBundle } from '../bundle/product-folder.ts';
import { withSources } from '../bundle/product-sources.ts';
import { meterFile } from './file-meter.ts';
import { hostLack } from './host.ts';
import { needsOfFile, sharesHost, skipUnmet } from './needs.ts';
import { takeLock } from './process-lock.ts';
import { orderTests } from './test-order.ts';
import { keepTier, tiersOfFile } from './tiers.ts';
import { dropVariations } from './variations.ts';

const busyGlobals = `Array, ArrayBuffer, BigInt, Boolean, Buffer, DataView, Error, Float64Array, Int32Array, JSON, Map, Math, Number, Object,
  Promise, Reflect, RegExp, Set, String, Symbol, Uint8Array, Uint32Array, WeakMap, WeakSet`;

const hostLock = join(import.meta.dirname, '../../node_modules/.cache/orrery/host.lock');

let isProcessPrepared = false;

/**
 * Jest loads every module anew for each test file, which takes seconds for the whole product. Here all test files of a worker process share
 * one copy of the other packages, outside of Jest's module registry; the sources of the tested package itself stay inside.
 */
export default class ProductEnvironment extends TestEnvironment {
  constructor(config, context) {
    const meter = meterFile(context.testPath);
    super(config, context);
    this.meter = meter;
    const text = readFileSync(context.testPath, 'utf8');
    this.text = text;
    this.tiers = tiersOfFile(context.testPath, text);
    this.needs = needsOfFile(context.testPath, text, process.env.ORRERY_TEST_STORAGE);
    this.sharesHost = sharesHost(context.testPath, text);
    // These run nats-server for many minutes, whose heap would grow to five times what is live.
    if (context.testPath.endsWith('.machine.test.ts')) this.global.process.env.GOGC = '100';
  }

  async setup() {
    await super.setup();
    if (this.sharesHost) this.releaseHost = await takeLock(hostLock);
    // A function: Jest takes apart what it finds on the global object after the tests.
    this.global.productPackage = (specifier) => {
      prepareProcess();
      return loadEntry(productBundle, specifier);
    };
    acceptForeignErrors(this.global);
    // In a test file's context each use of a global is a call into Node. Constants of the same names are found first, and cost nothing.
    runInContext(`const { ${busyGlobals} } = globalThis;`, this.getVmContext());
  }

  async teardown() {
    this.releaseHost?.();
    await super.teardown();
    this.meter(this.variationCount ?? 0);
  }

  handleTestEvent({ name, test }, state) {
    if (name === 'run_start') {
      this.variationCount = dropVariations(state.rootDescribeBlock);
      const tier = process.env.ORRERY_TEST_TIER;
      if (tier !== undefined) keepTier(state.rootDescribeBlock, tier, this.tiers);
      skipUnmet(state.rootDescribeBlock, this.needs, hostLack);
      orderTests(state.rootDescribeBlock, this.text);
    }
    if (name !== 'test_done') return;
    for (const error of test.errors.flat())
      if (typeof error?.stack === 'string') error.stack = withSources(error.stack);
  }
}

/** Not before a test file imports a package: what it changes holds for the whole worker. */
function prepareProcess() {
  if (isProcessPrepared) return;
  isProcessPrepared = true;
  enableCompileCache();
  // Test files get Nest from the script too.
  loadWithOwnNest(productBundle);
  acceptForeignErrors(globalThis);
  acceptForeignObjects();
}

/** Packages outside that ask for `instanceof Object`, as gRPC's client does of its options, take the objects of test files for what they are. */
function acceptForeignObjects() {
  const isInstance = Function.prototype[Symbol.hasInstance];
  Object.defineProperty(Object, Symbol.hasInstance, {
    configurable: true,
    value(value) {
      if (this !== Object) return isInstance.call(this, value);
      return value !== null && (typeof value === 'object' || typeof value === 'function');
    },
  });
}

/** What tests get for `fast-check`: without a seed it would draw a fresh one for each run. */
import { configureGlobal } from '../../node_modules/fast-check/lib/fast-check.js';

configureGlobal({ seed: Number(process.env.ORRERY_TEST_SEED) });

export * from '../../node_modules/fast-check/lib/fast-check.js';

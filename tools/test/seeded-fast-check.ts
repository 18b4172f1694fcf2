/** What tests get for `fast-check`: without a seed it would draw a fresh one for each run. */
import fc from '../../node_modules/fast-check/lib/fast-check.js';

fc.configureGlobal({ seed: Number(process.env.ORRERY_TEST_SEED) });

export default fc;

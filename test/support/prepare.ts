/** Builds what the system tests share before the first of them starts, so that no compiler runs beside a cluster. A test builds whatever is missing here. */
import { packedOnce } from '../../tools/pack/packed-once.ts';

await Promise.all([packedOnce(), import('./prepare-go.ts')]);

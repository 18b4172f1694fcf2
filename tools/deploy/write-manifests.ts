/** Writes the bases in `k8s-manifests`. Needs what `npm run build` makes. */
import { join } from 'node:path';
import { baseFiles } from './manifests.ts';
import { writeFiles } from './write-files.ts';

writeFiles(join(import.meta.dirname, '../../k8s-manifests'), baseFiles());

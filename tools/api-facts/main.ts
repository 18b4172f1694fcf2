/** Rewrites `libs/api/facts` from the Go API of each Kubernetes version. Needs the Go version of the newest one, and is no part of the build. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { kubernetesVersions } from '../../libs/api/src/version/versioned-fact.ts';
import { factFiles } from './fact-files.ts';
import { gateFacts } from './gate-facts.ts';
import { readGoApi } from './go-api.ts';

const files = factFiles(new Map(kubernetesVersions.map((version) => [version, readGoApi(version)])));
for (const [name, text] of Object.entries({ ...files, 'gates.txt': gateFacts() }))
  writeFileSync(join(import.meta.dirname, '../../libs/api/facts', name), text);

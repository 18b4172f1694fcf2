/** Writes the command-line reference. Needs `npm run build`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { commandReference, commandReferencePath } from './command-reference.ts';
import { repository } from './markdown-page.ts';

writeFileSync(join(repository, commandReferencePath), commandReference());

/**
 * Writes `docs/reference/rbac-permissions.md`. Needs what `npm run build` makes.
 *
 *   node tools/rights/main.ts
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { askedRequests } from './asked-requests.ts';
import { rightsPage } from './rights-page.ts';

writeFileSync(join(import.meta.dirname, '../../docs/reference/rbac-permissions.md'), rightsPage(await askedRequests()));

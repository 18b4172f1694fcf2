/**
 * Writes the reports of the package's exports and signatures, and their reference page. Build and run it after a change of
 * `tools/pack/entries`, or of an export's type or comment. A removed or changed line in a report may break users' programs.
 *
 *   node tools/pack/surface/main.ts [--json]      with --json, prints the exports and writes nothing
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageApiPage, pageFile } from './package-api-page.ts';
import { exportsReport, reportFile, signaturesFile, signaturesReport } from './package-exports.ts';
import { readExports } from './read-exports.ts';

const root = join(import.meta.dirname, '../../..');
const surface = readExports();
if (process.argv.includes('--json')) {
  process.stdout.write(JSON.stringify(surface));
} else {
  writeFileSync(join(root, reportFile), exportsReport(surface.exported));
  writeFileSync(join(root, signaturesFile), signaturesReport(surface.declarations));
  writeFileSync(join(root, pageFile), packageApiPage(surface.exported));
}

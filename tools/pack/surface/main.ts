/**
 * Writes the report of the package's exports and their reference page. Run it after a change of `tools/pack/entries`, or of an export's comment.
 *
 *   node tools/pack/surface/main.ts [--json]      with --json, prints the exports and writes nothing
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageApiPage, pageFile } from './package-api-page.ts';
import { exportsReport, reportFile } from './package-exports.ts';
import { readExports } from './read-exports.ts';

const root = join(import.meta.dirname, '../../..');
const exported = readExports();
if (process.argv.includes('--json')) {
  process.stdout.write(JSON.stringify(exported));
} else {
  writeFileSync(join(root, reportFile), exportsReport(exported));
  writeFileSync(join(root, pageFile), packageApiPage(exported));
}

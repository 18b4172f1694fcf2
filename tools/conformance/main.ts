/**
 * Writes the counts in `docs/conformance.md`.
 *
 *   node tools/conformance/main.ts                 from the recorded results of upstream's suite
 *   node tools/conformance/main.ts REPORT.xml …    first records the results in these JUnit reports of that suite; later ones win
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { pagePath, verdictsPath, withCounts } from './conformance-page.ts';
import { readVerdicts, withReport, writeVerdicts } from './upstream-verdicts.ts';

const read = (path: string): string => readFileSync(path, 'utf8');

const verdicts = process.argv
  .slice(2)
  .map(read)
  .reduce(withReport, readVerdicts(read(verdictsPath)));
writeFileSync(verdictsPath, writeVerdicts(verdicts));
writeFileSync(pagePath, withCounts(read(pagePath), readVerdicts(read(verdictsPath))));

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkout } from './user-project.ts';

/** How many tests the files of an example declare. Throws where there is none. */
export function declaredTests(example: string): number {
  const cwd = join(checkout, 'examples', example);
  const files = globSync(['*.test.js', 'src/*.test.ts'], { cwd });
  const count = files.flatMap((file) => readFileSync(join(cwd, file), 'utf8').match(/^test\(/gm) ?? []).length;
  if (count === 0) throw new Error(`examples/${example} declares no test`);
  return count;
}

/** The number of passed tests in the summary of Jest, Vitest or `node --test`. Throws where there is no such summary. */
export function passedTests(output: string): number {
  const summary = /^\s*Tests:?\s+(\d+) passed/m.exec(output) ?? /^[#ℹ] pass (\d+)$/m.exec(output);
  if (summary === null) throw new Error(`no summary of passed tests in:\n${output}`);
  return Number(summary[1]);
}

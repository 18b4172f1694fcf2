/**
 * Keeps what the tests need of a release. PROJECT is a directory in which that release's package is installed. See README.md.
 *
 *   node test/releases/add-release.ts programs|flags|sample COMMIT PROJECT
 */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { passedTests } from '../../tools/pack/example-results.ts';
import { UserProject } from '../../tools/pack/user-project.ts';
import { programsOf, runProgram } from './released-programs.ts';
import { keptOf, releases } from './releases.ts';
import { writeSample } from './samples/write-sample.ts';
import { Session } from './session.ts';

const [step = '', release = '', project] = process.argv.slice(2);
if (!['programs', 'flags', 'sample'].includes(step) || !releases.includes(release) || project === undefined)
  throw new Error(`usage: add-release.ts programs|flags|sample ${releases.join('|')} PROJECT`);

if (step === 'programs') {
  for (const program of programsOf(release)) {
    const output = await runProgram(new UserProject(resolve(project)), release, program);
    process.stdout.write(`${program}: ${passedTests(output)} passed\n`);
  }
} else {
  if (step === 'sample')
    process.env.NODE_OPTIONS = `--import=${import.meta.resolve('./samples/anonymous-host.fixture.ts')}`;
  const session = new Session(join(project, 'node_modules/.bin/orrery'));
  await (step === 'flags'
    ? writeFlags(session)
    : writeSample(session, release, new UserProject(resolve(project)))
  ).finally(() => session.close());
}

async function writeFlags(session: Session): Promise<void> {
  let lines = '';
  for (const [, command] of (await session.orrery('help')).matchAll(/^ {2}([a-z][a-z-]*(?: [a-z-]+)?)(?= |$)/gm)) {
    const flags = (await session.orrery(`help ${command}`)).match(/(?<=^ {2}(-\w, )?)--?\w[\w-]*/gm) ?? [];
    lines += `${[command, ...flags].join(' ')}\n`;
  }
  writeFileSync(keptOf(release, 'flags.txt'), lines);
}

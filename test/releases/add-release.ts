/**
 * Keeps what the tests need of a release. PROJECT is a directory in which that release's package is installed. See README.md.
 *
 *   node test/releases/add-release.ts programs|flags|sample|server COMMIT PROJECT
 *   node test/releases/add-release.ts docker COMMIT CHECKOUT
 */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { passedTests } from '../../tools/pack/example-results.ts';
import { UserProject } from '../../tools/pack/user-project.ts';
import { programsOf, runProgram } from './released-programs.ts';
import { keptOf, releases } from './releases.ts';
import { writeDockerSample } from './samples/write-docker-sample.ts';
import { writeSample } from './samples/write-sample.ts';
import { writeServerSample } from './samples/write-server-sample.ts';
import { Session } from './session.ts';

const [step = '', release = '', project] = process.argv.slice(2);
const steps = ['programs', 'flags', 'sample', 'server', 'docker'];
if (!steps.includes(step) || !releases.includes(release) || project === undefined)
  throw new Error(`usage: add-release.ts ${steps.join('|')} ${releases.join('|')} DIRECTORY`);

if (step === 'programs') {
  for (const program of programsOf(release)) {
    const output = await runProgram(new UserProject(resolve(project)), release, program);
    process.stdout.write(`${program}: ${passedTests(output)} passed\n`);
  }
} else {
  const session = new Session(
    join(project, step === 'docker' ? 'apps/orrery/bin/orrery.js' : 'node_modules/.bin/orrery'),
  );
  await write(session, resolve(project)).finally(() => session.close());
}

function write(session: Session, directory: string): Promise<void> {
  if (step === 'flags') return writeFlags(session);
  if (step === 'server') return writeServerSample(session, release);
  if (step === 'docker') return writeDockerSample(session, release, directory);
  process.env.NODE_OPTIONS = `--import=${import.meta.resolve('./samples/anonymous-host.fixture.ts')}`;
  return writeSample(session, release, new UserProject(directory));
}

async function writeFlags(session: Session): Promise<void> {
  let lines = '';
  for (const [, command] of (await session.orrery('help')).matchAll(/^ {2}([a-z][a-z-]*(?: [a-z-]+)?)(?= |$)/gm)) {
    const flags = (await session.orrery(`help ${command}`)).match(/(?<=^ {2}(-\w, )?)--?\w[\w-]*/gm) ?? [];
    lines += `${[command, ...flags].join(' ')}\n`;
  }
  writeFileSync(keptOf(release, 'flags.txt'), lines);
}

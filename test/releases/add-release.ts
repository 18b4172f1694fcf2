/**
 * Keeps what the tests need of a release. PROJECT is a directory in which that release's package is installed. See README.md.
 *
 *   node test/releases/add-release.ts programs|sample|server COMMIT PROJECT
 *   node test/releases/add-release.ts docker COMMIT CHECKOUT
 */
import { join, resolve } from 'node:path';
import { passedTests } from '../../tools/pack/example-results.ts';
import { UserProject } from '../../tools/pack/user-project.ts';
import { releasedPrograms, runProgram } from './released-programs.ts';
import { releases } from './releases.ts';
import { writeDockerSample } from './samples/write-docker-sample.ts';
import { writeSample } from './samples/write-sample.ts';
import { writeServerSample } from './samples/write-server-sample.ts';
import { Session } from './session.ts';

const [step = '', release = '', project] = process.argv.slice(2);
const steps = ['programs', 'sample', 'server', 'docker'];
if (!steps.includes(step) || !releases.includes(release) || project === undefined)
  throw new Error(`usage: add-release.ts ${steps.join('|')} ${releases.join('|')} DIRECTORY`);

if (step === 'programs') {
  for (const program of releasedPrograms()) {
    const output = await runProgram(new UserProject(resolve(project)), program);
    process.stdout.write(`${program}: ${passedTests(output)} passed\n`);
  }
} else {
  const session = new Session(
    join(project, step === 'docker' ? 'apps/orrery/bin/orrery.js' : 'node_modules/.bin/orrery'),
  );
  await write(session, resolve(project)).finally(() => session.close());
}

function write(session: Session, directory: string): Promise<void> {
  if (step === 'server') return writeServerSample(session, release);
  if (step === 'docker') return writeDockerSample(session, release, directory);
  process.env.NODE_OPTIONS = `--import=${import.meta.resolve('./samples/anonymous-host.fixture.ts')}`;
  return writeSample(session, release, new UserProject(directory));
}

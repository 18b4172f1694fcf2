/** @needs linux, kubectl */
import {
  cpSync,
  existsSync,
  globSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { ORRERY_VERSION } from '@orrery/service';
import { repository, run, succeeded } from '../support/orrery-command.ts';
import { exceptions } from './last-release-exceptions.ts';
import { lastRelease } from './releases.ts';

const timeoutMs = 3_600_000;
/** Narrows the files, for a rerun. */
const chosen = new RegExp(process.env.ORRERY_RELEASED_TESTS ?? '');
const root = realpathSync(mkdtempSync(join(tmpdir(), 'orrery-release-')));
afterAll(() => rmSync(root, { recursive: true }));

/** In the package's name, and in the output of `orrery version`, `status` and `upgrade`. */
const versions = /(?<=orrery[- ]|healthy +|-1 runs )\d+\.\d+\.\d+/g;

/** Of a source file that a test imports. Those paths are no part of the package. */
function todaysPath(path: string): string {
  const moved = globSync(`apps/orrery/src/**/${basename(path)}`, { cwd: repository });
  return moved.length === 1 ? (moved[0] ?? path) : path;
}

/** The release's tests, examples and manual, with links to today's product and test runner. */
async function layOut(): Promise<void> {
  const extract = 'git archive "$0" test tools/manual docs examples README.md | tar -x -C "$1"';
  succeeded(await run('bash', ['-o', 'pipefail', '-c', extract, lastRelease, root]));
  cpSync(join(repository, 'package.json'), join(root, 'package.json'));
  for (const path of ['.', 'tools'].flatMap((above) =>
    readdirSync(join(repository, above)).map((name) => join(above, name)),
  ))
    if (!existsSync(join(root, path))) symlinkSync(join(repository, path), join(root, path));
  for (const page of globSync([join(root, 'README.md'), join(root, 'docs/**/*.md')]))
    writeFileSync(page, readFileSync(page, 'utf8').replace(versions, ORRERY_VERSION));
  for (const file of globSync(join(root, 'test/{cli,sdk,support}/**/*.ts')))
    writeFileSync(file, readFileSync(file, 'utf8').replace(/apps\/orrery\/src\/[\w/.-]+\.ts/g, todaysPath));
}

it(
  `the tests of ${lastRelease} for the package API, the command line and the paths pass on this build`,
  async () => {
    await layOut();
    const files = globSync(['test/{cli,sdk}/*.test.ts', 'tools/manual/transcripts.test.ts'], { cwd: root }).filter(
      (file) => !/\.(machine|long)\./.test(file) && chosen.test(file),
    );
    const report = join(root, 'report.json');
    const places = [
      `--rootDir=${root}`,
      `--roots=${root}/test`,
      `--roots=${root}/tools/manual`,
      `--outputFile=${report}`,
    ];
    const jest = [
      '--experimental-vm-modules',
      'node_modules/jest/bin/jest.js',
      '--config=jest.config.mjs',
      '--json',
      '--maxWorkers=2',
    ];
    const inherited = Object.entries(process.env).filter(([name]) => !/^(JEST_|ORRERY_)/.test(name));
    const env = { ...Object.fromEntries(inherited), ORRERY_TEST_BUNDLED: '1', ORRERY_TEST_ROTATION: 'off' };
    const { stderr } = await run(process.execPath, [...jest, ...places, ...files], { env, timeoutMs });
    if (!existsSync(report)) throw new Error(stderr);

    const { testResults, numPassedTests } = JSON.parse(readFileSync(report, 'utf8'));
    const failures: Record<string, string> = {};
    for (const { name, status, message, assertionResults } of testResults) {
      const failed = assertionResults.filter((test: { status: string }) => test.status === 'failed');
      if (status === 'failed' && failed.length === 0) failures[relative(root, name)] = message;
      for (const { fullName, failureMessages } of failed)
        failures[`${relative(root, name)}: ${fullName}`] = failureMessages[0];
    }
    process.stderr.write(`${numPassedTests} tests of ${lastRelease} passed, in ${testResults.length} files\n`);
    expect(Object.entries(failures).filter(([name]) => !(name in exceptions))).toEqual([]);
    expect(
      Object.keys(exceptions).filter((name) => chosen.test(name.split(':')[0] ?? '') && !(name in failures)),
    ).toEqual([]);
    expect([testResults.length, numPassedTests > files.length]).toEqual([files.length, true]);
  },
  timeoutMs,
);

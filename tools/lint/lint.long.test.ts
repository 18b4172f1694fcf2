import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type Outcome, repository, run } from '../../test/support/orrery-command.ts';

const clean = 'export const answer = 42;\n';
const { scripts } = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8')) as { scripts: { lint: string } };

/** `npm run lint` as it stands in package.json, with the repository's own rules, on a small tree in a temporary folder. */
describe('npm run lint', () => {
  let folder: string;

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'orrery-lint-'));
    for (const path of ['biome.json', '.dependency-cruiser.cjs', 'knip.jsonc', '.gitignore', 'tools/lint']) {
      cpSync(join(repository, path), join(folder, path), { recursive: true });
    }
    mkdirSync(join(folder, 'node_modules/@orrery'), { recursive: true });
    for (const name of ['runtime', 'kv', 'api', 'client']) addPackage(`libs/${name}`);
    for (const name of ['storage', 'scheduler']) addPackage(`apps/${name}`);
    mkdirSync(join(folder, 'test'));
    const manifest = { type: 'module', workspaces: ['libs/*', 'apps/*'], scripts: { lint: scripts.lint } };
    write('package.json', `${JSON.stringify(manifest, undefined, 2)}\n`);
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  };

  const addPackage = (path: string): void => {
    const name = `@orrery/${path.split('/')[1]}`;
    const manifest = { name, type: 'module', exports: { '.': { source: './src/index.ts' } } };
    write(`${path}/package.json`, `${JSON.stringify(manifest, undefined, 2)}\n`);
    write(`${path}/src/index.ts`, clean);
    symlinkSync(join(folder, path), join(folder, 'node_modules', name));
  };

  /** Makes files used: the package's index exports them. */
  const publish = (path: string, ...files: string[]): void =>
    write(`${path}/src/index.ts`, `${files.map((file) => `export * from './${file}';\n`).join('')}`);

  const lint = async (): Promise<Outcome> => {
    const PATH = [join(repository, 'node_modules/.bin'), process.env.PATH].join(delimiter);
    return run('sh', ['-c', `cd ${folder} && ${scripts.lint}`], { env: { ...process.env, PATH, NO_COLOR: '1' } });
  };

  it('is content with a tree that keeps the rules', async () => {
    write('libs/kv/src/store.ts', "import { answer } from '@orrery/runtime';\n\nexport const twice = answer * 2;\n");
    write('libs/runtime/src/clock.ts', 'export const now = (): number => Date.now();\n');
    write('libs/runtime/src/answer.ts', clean);
    publish('libs/kv', 'store.ts');
    publish('libs/runtime', 'answer.ts', 'clock.ts');
    const { exitCode, stdout, stderr } = await lint();
    expect({ exitCode, problems: exitCode === 0 ? '' : stdout + stderr }).toEqual({ exitCode: 0, problems: '' });
  });

  it('accepts `using` and Temporal, but not the system clock of Temporal [long]', async () => {
    const year =
      'export function year(lock: Disposable): number {\n  using _ = lock;\n  return Temporal.SOURCE.year;\n}\n';
    publish('libs/kv', 'year.ts');
    write('libs/kv/src/year.ts', year.replace('SOURCE', "PlainDate.from('2026-01-01')"));
    expect((await lint()).exitCode).toBe(0);
    write('libs/kv/src/year.ts', year.replace('SOURCE', 'Now.plainDateISO()'));
    const { exitCode, stdout, stderr } = await lint();
    expect(stdout + stderr).toContain('Time is injected');
    expect(exitCode).not.toBe(0);
  });

  it('fails on unused files and exports', async () => {
    write('libs/kv/src/index.ts', "export { answer } from './store.ts';\n");
    write('libs/kv/src/store.ts', `${clean}export const forgotten = 1;\n`);
    write('libs/kv/src/orphan.ts', clean);
    write('tools/bench/orphan.ts', clean);
    const { exitCode, stdout } = await lint();
    expect(stdout).toMatch(/Unused files \(2\)\s+libs\/kv\/src\/orphan\.ts\s+tools\/bench\/orphan\.ts/);
    expect(stdout).toMatch(/Unused exports \(1\)\s+forgotten/);
    expect(exitCode).not.toBe(0);
  });

  it('fails on imports from higher layers, by the big door and from other services', async () => {
    const wrong = [
      ['libs/kv', '@orrery/storage', 'layer-2-imports-upwards'],
      ['libs/runtime', '@orrery/kv', 'layer-0-imports-upwards'],
      ['libs/api', '@orrery/client', 'layer-2-imports-upwards'],
      ['apps/scheduler', '@orrery/storage', 'app-imports-app'],
      ['apps/storage', '@orrery/api', 'api-by-the-small-door'],
    ] as const;
    for (const [path, imported] of wrong)
      write(`${path}/src/wrong.ts`, `import { answer } from '${imported}';\n\nexport const twice = answer * 2;\n`);
    const { exitCode, stdout } = await lint();
    for (const [path, , rule] of wrong) expect(stdout).toMatch(new RegExp(`error ${rule}: ${path}/src/wrong\\.ts`));
    expect(exitCode).not.toBe(0);
  });

  it.each(['apps/storage', 'libs/kv'])(
    'fails on folders of %s that need each other, also through import(), and names the imports [1 of packages]',
    async (path) => {
      write(
        `${path}/src/wal/log.ts`,
        "import { answer } from '../disk/disk.ts';\n\nexport const twice = answer * 2;\n",
      );
      write(
        `${path}/src/disk/disk.ts`,
        `import type { Log } from '../wal/log-type.ts';\n\n${clean}export type Of = Log | typeof import('../wal/log-type.ts');\n`,
      );
      write(`${path}/src/wal/log-type.ts`, 'export type Log = string;\n');
      publish(path, 'disk/disk.ts', 'wal/log.ts');
      expect((await lint()).exitCode).toBe(0);
      write(`${path}/src/wal/size.ts`, 'export const size = 3;\n');
      write(`${path}/src/disk/page.ts`, "export const page = (await import('../wal/size.ts')).size * 2;\n");
      const { exitCode, stderr } = await lint();
      expect(stderr).toContain('disk → wal: disk/page.ts imports ../wal/size.ts');
      expect(stderr).toContain('wal → disk: wal/log.ts imports ../disk/disk.ts');
      expect(exitCode).not.toBe(0);
    },
  );

  it('fails on time, chance and the operating system outside layer 0', async () => {
    const wrong = {
      'now.ts': ['export const now = (): number => Date.now();\n', 'Time is injected'],
      'today.ts': ['export const today = (): Date => new Date();\n', 'Time is injected'],
      'later.ts': ['export const later = (act: () => void): unknown => setTimeout(act, 1);\n', 'Time is injected'],
      'chance.ts': ['export const chance = (): number => Math.random();\n', 'Randomness is injected'],
      'id.ts': ["export { randomUUID } from 'node:crypto';\n", 'Randomness is injected'],
      'uuid.ts': ['export const uuid = (): string => crypto.randomUUID();\n', 'Randomness is injected'],
      'files.ts': ["export { readFileSync } from 'node:fs';\n", 'touch the operating system'],
    };
    const folders = ['libs/kv/src', 'apps/scheduler/src'];
    for (const folder of folders)
      for (const [name, [text = '']] of Object.entries(wrong)) write(`${folder}/${name}`, text);
    const { exitCode, stdout, stderr } = await lint();
    // Each problem is a paragraph that begins with its file.
    const problems = stripVTControlCharacters(stdout + stderr).split(/^(?=(?:libs|apps)\/)/m);
    for (const folder of folders) {
      for (const [name, [, reason]] of Object.entries(wrong)) {
        const ofFile = problems.filter((problem) => problem.startsWith(`${folder}/${name}`));
        expect(ofFile.join('')).toContain(reason);
      }
    }
    expect(exitCode).not.toBe(0);
  });
});

import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { checkout, type UserProject } from '../../tools/pack/user-project.ts';
import { pragmaNeeds } from '../../tools/test/needs.ts';
import { keptOf } from './releases.ts';

export function programsOf(release: string): string[] {
  return readdirSync(keptOf(release, 'programs')).filter((name) => /\.(mjs|cjs|mts\.txt)$/.test(name));
}

/** A program declares them as a test file does, with `@needs` at its top. */
export function needsOf(release: string, program: string): string[] {
  return pragmaNeeds(readFileSync(keptOf(release, 'programs', program), 'utf8'));
}

/** Copies a release's programs into the project, and returns their directory. Their `services` get the checkout's Nest as their own. */
export function installPrograms(project: UserProject, release: string): string {
  const directory = join(project.folder, release);
  cpSync(keptOf(release, 'programs'), directory, { recursive: true });
  cpSync(join(import.meta.dirname, 'session.ts'), join(directory, 'session.mts'));
  const modules = join(directory, 'services/node_modules');
  if (existsSync(join(directory, 'services')) && !existsSync(modules)) {
    mkdirSync(modules);
    symlinkSync(join(checkout, 'node_modules/@nestjs'), join(modules, '@nestjs'), 'junction');
  }
  return directory;
}

/** Runs a program with the Orrery that `project` has installed. Throws with its output if it fails. */
export async function runProgram(project: UserProject, release: string, program: string): Promise<string> {
  const file = program.replace(/\.txt$/, '');
  cpSync(keptOf(release, 'programs', program), join(installPrograms(project, release), file));
  if (file.endsWith('.mts')) {
    const types = ['--types', 'node', '--typeRoots', join(import.meta.dirname, '../../node_modules/@types')];
    const options = '--strict --experimentalDecorators --skipLibCheck --module nodenext --target es2023'.split(' ');
    await project.run('tsc', [...options, ...types, file], release);
  }
  return project.run(process.execPath, ['--test-reporter=tap', join(release, file.replace(/\.mts$/, '.mjs'))]);
}

import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { checkout, type UserProject } from '../../tools/pack/user-project.ts';
import { pragmaNeeds } from '../../tools/test/needs.ts';
import { keptOf, lastRelease } from './releases.ts';

const programs = keptOf(lastRelease, 'programs');

export function releasedPrograms(): string[] {
  return readdirSync(programs);
}

/** A program declares them as a test file does, with `@needs` at its top. */
export function needsOf(program: string): string[] {
  return pragmaNeeds(readFileSync(join(programs, program), 'utf8'));
}

/** Copies the services that emit and consume the samples' events into the project, and returns their directory. They get the checkout's Nest. */
export function installServices(project: UserProject): string {
  const directory = join(project.folder, 'services');
  cpSync(join(import.meta.dirname, 'testdata/services'), directory, { recursive: true });
  if (mkdirSync(join(directory, 'node_modules'), { recursive: true }))
    symlinkSync(join(checkout, 'node_modules/@nestjs'), join(directory, 'node_modules/@nestjs'), 'junction');
  return directory;
}

/** Runs a program with the Orrery that `project` has installed. Throws with its output if it fails. */
export function runProgram(project: UserProject, program: string): Promise<string> {
  installServices(project);
  cpSync(join(programs, program), join(project.folder, program));
  cpSync(join(import.meta.dirname, 'session.ts'), join(project.folder, 'session.mts'));
  return project.run(process.execPath, ['--test-reporter=tap', program]);
}

import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import type { ExploreReport } from '@orrery/explore';
import { orreryScript, type Running, User } from '../support/command-user.ts';
import { goProgram } from '../support/go-program.ts';
import { repository } from '../support/orrery-command.ts';

export const operatorsDirectory = join(repository, 'test/explore/operators');
export const note = { apiVersion: 'example.com/v1', kind: 'Note', metadata: { name: 'hello' } };
export const create = { name: 'create', apply: 'note.yaml' };

/** A user with the CRD and a sample of Notes in the home directory. */
export class Explorer extends User {
  /** `variables` are those of the user's shell, as `NAME=VALUE`. */
  constructor(private readonly variables: readonly string[] = []) {
    super();
    for (const file of ['crd.yaml', 'note.yaml']) cpSync(join(operatorsDirectory, file), join(this.home, file));
  }

  /** Puts the program of a Go package into the home directory. */
  async build(directory: string, binary: string, ...flags: string[]): Promise<void> {
    cpSync(await goProgram(directory, 'build', ...flags), join(this.home, binary));
  }

  /** `file` overrides the fields of the steps file. None of these operators waits on a timer. */
  explore(file: object, ...args: string[]): Running {
    writeFileSync(
      join(this.home, 'steps.yaml'),
      JSON.stringify({ manifests: ['crd.yaml'], nodes: 0, steps: [create], ...file }),
    );
    return this.start(
      'env',
      ...this.variables,
      orreryScript,
      'explore',
      '--steps',
      'steps.yaml',
      '--jobs',
      '1',
      '--requeue-wait',
      '500ms',
      ...args,
    );
  }

  async report(file: object, ...args: string[]): Promise<ExploreReport & { exitCode: number; stderr: string }> {
    const { stdout, stderr, exitCode } = await this.explore(file, '--json', ...args).ended;
    if (stdout === '') throw new Error(stderr);
    return { ...JSON.parse(stdout), exitCode, stderr };
  }

  /** Returns what the run has printed on standard error. */
  async expectPass(file: object, ...args: string[]): Promise<string> {
    const { findings, trials, stderr } = await this.report(file, '--jobs', '3', ...args);
    expect(findings).toEqual([]);
    expect(trials.filter(({ status }) => status !== 'passed')).toEqual([]);
    expect(trials.length).toBeGreaterThanOrEqual(3);
    return stderr;
  }

  /** The user's processes and temporary directories. */
  get leftovers(): string[] {
    const isOwn = (pid: string) => {
      try {
        return readFileSync(`/proc/${pid}/environ`).includes(`TMPDIR=${this.home}`);
      } catch {
        return false;
      }
    };
    return [
      ...readdirSync('/proc').filter(isOwn),
      ...readdirSync(this.home).filter((name) => name.startsWith('orrery-explore-')),
    ];
  }
}

export const quorum = { apiVersion: 'example.com/v1', kind: 'Quorum', metadata: { name: 'db' }, spec: { members: 1 } };
export const stepsOf = (object: object, check?: string) => ({
  manifests: [],
  steps: [
    { name: 'create', apply: object, check },
    { name: 'delete', delete: object },
  ],
});

import type { Command } from './command.ts';

/** What users do, with the first word of each command for it. The common ones come first. */
const jobs: Readonly<Record<string, readonly string[]>> = {
  'Run a cluster': ['init', 'up', 'down', 'status', 'list', 'config', 'doctor', 'image'],
  'Test your code': ['envtest', 'explore', 'check', 'kind', 'go-clock', 'new', 'types'],
  'Find out why': ['why', 'dashboard', 'logs', 'events', 'diff', 'at', 'recording'],
  'Control time and state': ['time', 'settle', 'snapshot', 'fork', 'import'],
  'Inject faults': ['chaos', 'kill', 'stop', 'start', 'step-down'],
  'Deploy and monitor': ['deployment', 'monitoring', 'log-level', 'token', 'join', 'host'],
  'Upgrade and back up': ['upgrade', 'backup', 'restore', 'storage'],
  Other: ['driver-image', 'help', 'version', 'completion'],
};

export const firstWord = ({ name }: Command): string => name.split(' ')[0] ?? name;

/** The commands of each job, for the help and the reference. */
export function commandsByJob(commands: readonly Command[]): [job: string, commands: Command[]][] {
  const listed = commands.filter(({ internal }) => !internal);
  return Object.entries(jobs).map(([job, words]) => [
    job,
    words.flatMap((word) => listed.filter((command) => firstWord(command) === word)),
  ]);
}

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { type FlagValues, UsageError } from '@orrery/cluster/basics';
import { findProgram, plain } from '@orrery/runtime';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { checkOutput } from '../../host/private-output.driver.ts';
import { isArchive, isStandardInput } from '../../nodes/images/archive-input.driver.ts';
import type { Exit } from '../../terminal/foreground.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { withClusterLink } from './docker-cluster.driver.ts';
import type { Link } from './link.driver.ts';
import { fetchFiles, sendFile } from './link-files.driver.ts';
import { FileNames, remoteArguments } from './remote-arguments.ts';
import { remoteResult, runRemotely, writeOut } from './remote-command.driver.ts';

/** An operand by its position, or a flag by its name. */
type Argument = number | string;

/** A command for a cluster's container, with the names that files have on this host. */
export interface ForwardedCommand {
  /** Such as `image load`. */
  readonly name: string;
  readonly flags?: FlagValues;
  readonly operands?: readonly string[];
  readonly inputs?: readonly Argument[] | undefined;
  readonly outputs?: readonly Argument[] | undefined;
}

/** Runs the command in the cluster's container as if it ran here: with this terminal, and with its files. */
export async function forwardCommand(cluster: Cluster, command: ForwardedCommand, terminal: Terminal): Promise<Exit> {
  return withSentFiles(cluster, command, terminal, async (link, { args, names, readsInput, fetch }) => {
    const spelled = (name: string) => (command.flags?.json ? JSON.stringify(name).slice(1, -1) : name);
    const translated = (descriptor: 1 | 2, data: Buffer): Buffer => {
      const inBytes = (name: string) => Buffer.from(plain(descriptor === 1 ? spelled(name) : name)).toString('latin1');
      if (descriptor === 2) return Buffer.from(names.translateMessage(data.toString('latin1'), inBytes), 'latin1');
      return names.isEmpty ? data : Buffer.from(names.translate(data.toString('latin1'), inBytes), 'latin1');
    };
    // The result says that the file is written.
    const held: Buffer[] | undefined = command.outputs?.includes(1) || command.outputs?.includes(0) ? [] : undefined;
    const write = async (descriptor: 1 | 2, data: Buffer): Promise<void> => {
      if (descriptor === 1 && held && !names.isEmpty) return void held.push(data);
      const error = await writeOut(descriptor, translated(descriptor, data));
      // Only here the output is the job itself.
      if (error && descriptor === 1 && command.name === 'snapshot export') throw error;
    };
    const exit = await runRemotely(link, args, { readsInput, write });
    // A failed experiment has a report too.
    if (exit === 0 || !held) await fetch();
    if (held?.length) await writeOut(1, translated(1, Buffer.concat(held)));
    return exit;
  });
}

/** The same as a step of another command. Resolves with the result of `--json`. */
export function forwardedResult<T>(cluster: Cluster, command: ForwardedCommand, terminal: Terminal): Promise<T> {
  return withSentFiles(cluster, command, terminal, async (link, { args, names, readsInput, fetch }) => {
    const result = await remoteResult<T>(link, args, terminal, { readsInput, names });
    await fetch();
    return result;
  });
}

interface Sent {
  readonly args: readonly string[];
  readonly names: FileNames;
  readonly readsInput: boolean;
  /** Gets the output files. */
  fetch(): Promise<void>;
}

function withSentFiles<T>(
  cluster: Cluster,
  command: ForwardedCommand,
  terminal: Terminal,
  run: (link: Link, sent: Sent) => Promise<T>,
): Promise<T> {
  const { name, inputs = [], outputs = [] } = command;
  const [flags, operands] = [{ ...command.flags }, [...(command.operands ?? [])]];
  const given = (all: readonly Argument[]) =>
    all.flatMap((at) => {
      const path = typeof at === 'number' ? operands[at] : flags[at];
      return typeof path === 'string' ? [{ at, path }] : [];
    });
  const replace = (at: Argument, path: string) =>
    Object.assign(typeof at === 'number' ? operands : flags, { [at]: path });
  const written = given(outputs).filter(({ path }) => !(name === 'snapshot export' && path === '-'));
  for (const { path } of written) checkWritable(command, resolve(path));
  if (name === 'snapshot export' && written.length === 0 && process.stdout.isTTY)
    throw new UsageError('standard output is a terminal; name a file, or use a pipe');
  const readsInput = name === 'image load' && operands.some(isStandardInput);
  if (readsInput && process.stdin.isTTY) throw new UsageError('- needs an image archive on standard input');

  return withClusterLink(cluster, terminal, async (link, note) => {
    const names = new FileNames(await link.ask<string>({ kind: 'directory' }), { name: note.name, root: cluster.root });
    const send = async (path: string, shown = path): Promise<string> => {
      const to = names.add(shown);
      await sendFile(link, path, to, terminal);
      return to;
    };
    for (const { at, path } of given(inputs))
      replace(at, await send(at === 'binary' ? (findProgram(path) ?? path) : path));
    if (name === 'image load') {
      for (const [at, source] of operands.entries()) operands[at] = await sendImage(source, flags.from, send, terminal);
      flags.from = undefined;
    }
    const fetched = written.map(({ at, path }) => ({ at, path: resolve(path), from: names.add(resolve(path)) }));
    for (const { at, from } of fetched) replace(at, from);
    const fetch = async (): Promise<void> => {
      for (const { from, path } of fetched) await fetchFiles(link, from, path, terminal);
    };
    return run(link, { args: remoteArguments(name, note.name, flags, operands), names, readsInput, fetch });
  });
}

/** The container's copy is always new, so the command's own check never strikes there. */
function checkWritable({ name, flags }: ForwardedCommand, path: string): void {
  if (name !== 'backup') checkOutput(path, name !== 'snapshot export' || flags?.force === true);
  else if (existsSync(path)) throw new UsageError(`${path} exists already; a backup never replaces anything`);
}

/** An operand of `image load`: standard input, an archive, or an image of this host's Docker or Podman. */
async function sendImage(
  source: string,
  from: FlagValues[string],
  send: (path: string, shown?: string) => Promise<string>,
  terminal: Terminal,
): Promise<string> {
  if (isStandardInput(source)) return '-';
  if (from === undefined && isArchive(source)) return send(source);
  const { chosenEngines, withSavedImage } = await import('../../nodes/images/local-engines.driver.ts');
  terminal.progress(`saving ${source}`);
  return withSavedImage(source, chosenEngines(from?.toString()), (archive) => send(archive, source));
}

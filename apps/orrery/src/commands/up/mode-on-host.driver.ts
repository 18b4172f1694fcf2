import { tmpdir } from 'node:os';
import { checkModes, UsageError } from '@orrery/cluster/basics';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { dockerAdvice } from '../../host/docker-advice.ts';
import { hostChecks, obstaclesTo } from '../../host/host-checks.ts';
import { hostFacts } from '../../host/host-facts.driver.ts';
import { inPlaceOfRoot, rootlessChecks } from '../../host/rootless-checks.ts';
import { asksForRootless, chooseMode, containerWarnings, type Mode } from '../../options/mode-choice.ts';
import { specOf, type UpOptions } from '../../options/up-options.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Resolves `auto` and reports the choice. `root` is absent for a new temporary folder. Throws `UsageError`. */
export function modeOnHost(asked: UpOptions, root: string | undefined, terminal: Terminal): Mode {
  const facts = hostFacts(root ?? tmpdir());
  const asRoot = hostChecks(facts);
  const asUser = inPlaceOfRoot(asRoot, rootlessChecks(facts));
  const checks = asksForRootless(asked) ? asUser : asRoot;
  const last = root === undefined ? undefined : readRecord(root).resolved;
  const advice = dockerAdvice(facts);
  let mode: Mode;
  try {
    mode = chooseMode(asked, checks, last);
  } catch (error) {
    if (error instanceof Error && advice && asksForRootless(asked)) error.message += `\n${advice}`;
    if (error instanceof Error && checks !== asRoot && obstaclesTo('containers', rootlessChecks(facts)).length > 0)
      error.message += '\nwithout that setup, run with sudo, or use --containers simulated';
    throw pointingToDoctor(error);
  }
  checkModes(specOf({ ...asked, ...mode }));
  if (mode.note) terminal.note(mode.note);
  if (mode.containers === 'simulated') {
    if (mode.note && advice && asked.containers !== 'simulated') terminal.note(advice);
    if (mode.note && facts.rootless && obstaclesTo('containers', asUser).length === 0)
      terminal.note('this host is set up for real containers without root: orrery up --containers runc');
    return mode;
  }
  // The owners of files in images and volumes differ.
  if (last?.containers === 'runc' && Boolean(last.rootless) === facts.isRoot)
    throw new UsageError(
      `the containers in ${root} ran ${facts.isRoot ? 'without' : 'with'} root: start it so, or choose another directory`,
    );
  if (facts.rootless) checkModes(asked, ['rootless']);
  for (const warning of containerWarnings(checks)) terminal.warn(warning);
  return mode;
}

export function pointingToDoctor(error: unknown): unknown {
  if (error instanceof Error) error.message += '\norrery doctor shows what this host can run and what is missing';
  return error;
}

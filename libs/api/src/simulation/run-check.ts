import { type Annotations, parseJson, simulationPrefix } from './simulation-annotations.ts';

/** The API server writes `CONTAINER: EVIDENCE` here on a new pod that looks like an operator. */
export const operatorAnnotation = `${simulationPrefix}operator`;

/** Key of a container's CRI annotations under which our kubelet sends a `RunCheck`, as JSON. */
export const runCheckKey = 'orrery.dev/run-check';

/** The reason of the exit, and of the Warning event, of a container that does not meet its `RunCheck`. */
export const notRunReason = 'NotRun';

/** The same for one that ran, but whose success rests on another pod that did not. It fails in no mode. */
export const notVerifiedReason = 'NotVerified';

/** The reason of the Normal event that any other simulated container gets. */
export const simulatedReason = 'Simulated';

/** The first line in the log of a simulated container. */
export function simulatedGreeting(container: string): string {
  return `simulated container ${container} started`;
}

/** Key of a container's CRI annotations, with its image as the value: an `exec` that did not run fails. */
export const strictExecKey = 'orrery.dev/strict-exec';

/** Key of a container's CRI annotations: a mapped binary does not stand in for a command of another name. */
export const requireProgramKey = 'orrery.dev/require-program';

export function isRunCheckReason(reason: string): boolean {
  return reason === notRunReason || reason === notVerifiedReason;
}

export function simulatedMessage(image: string): string {
  return `The image ${JSON.stringify(image)} was not pulled and its programs do not run, so this pod cannot fail because of them. To run it, use --containers runc.`;
}

/** `assumption` is a clause. */
export function notVerifiedMessage(assumption: string): string {
  return `This container's success depends on a program that did not run: ${assumption}. To run it, use --containers runc.`;
}

export function skippedExecMessage(image: string, gap: string): string {
  return `This command fails because its container is simulated: ${gap}. ${advice({ image, isStrict: true })}`;
}

/** For a mapped image whose binary has another name than the container's command. */
export function replacedProgramMessage(program: string, binary: string): string {
  return `This container may not have done its work: ${JSON.stringify(program)} was not run, because its image is mapped to ${JSON.stringify(binary)}. If that is the same program, give it the same name, or set allowSimulated: true in a SimulatedPodRule. Otherwise use --containers runc, or make it fail with requireProgram: true.`;
}

export function missingProgramMessage(program: string, binary: string): string {
  return `${JSON.stringify(program)} was not found: its image is mapped to ${JSON.stringify(binary)}, and a rule sets requireProgram`;
}

/** Users rely on this container's work, so it must not pass silently where that is only simulated. */
export interface RunCheck {
  /** As the pod spells it. */
  readonly image: string;
  /** The container fails, instead of passing with a warning. */
  readonly isStrict: boolean;
  /** Why it looks like an operator. Absent for a container that runs to completion. */
  readonly operator?: string;
}

export function readRunCheck(annotations: Annotations): RunCheck | undefined {
  return parseJson(annotations[runCheckKey]) as RunCheck | undefined;
}

export function idleOperatorMessage(check: RunCheck): string {
  return `This container looks like an operator (${check.operator}), but it is simulated and reconciles nothing${check.isStrict ? ', so it fails' : ''}. ${advice(check)}`;
}

/** `gap` is a clause: `"kubectl" was not run`. */
export function skippedTaskMessage(check: RunCheck, gap: string): string {
  const verdict = check.isStrict
    ? 'This simulated container fails because it did not do its work'
    : 'This simulated container succeeded without doing its work';
  return `${verdict}: ${gap}. ${advice(check)}`;
}

function advice({ image, isStrict }: Pick<RunCheck, 'image' | 'isStrict'>): string {
  const exempt = `Run it with --run ${image}=COMMAND, or exempt it with allowSimulated: true in a SimulatedPodRule.`;
  return isStrict ? `${exempt} To exempt all pods, set runStrict: false (--run-strict=false).` : exempt;
}

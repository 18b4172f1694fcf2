import type { Sliced } from '@orrery/api';
import { boundedRegex } from '@orrery/cel';
import { sliceSteps, smallStepsPerStep } from './validation-budget.ts';

/** Characters times instructions between two pauses. */
const sliceSize = sliceSteps * smallStepsPerStep;

/** Does the pattern match any part of the text? re2js cannot pause, so it gets only what fits into one slice. */
export function* matchesPattern(text: string, pattern: string, sliceSizeMax = sliceSize): Sliced<boolean> {
  const regex = boundedRegex(pattern);
  if (text.length * regex.programSize() <= sliceSizeMax) return regex.test(text);
  const search = new PatternSearch(regex.re2().prog, text);
  for (;;) {
    const found = search.advance(sliceSizeMax);
    if (found !== undefined) return found;
    yield;
  }
}

/** What re2js compiles a pattern to: the `Prog` of Go's `regexp/syntax`. Instruction 0 fails. */
interface Program {
  readonly inst: readonly Instruction[];
  readonly start: number;
}

interface Instruction {
  readonly op: number;
  readonly out: number;
  /** The other way on of an alternative; the conditions of an assertion. */
  readonly arg: number;
  matchRune(codePoint: number): boolean;
}

/** re2js does not export these numbers; the tests compare our results with its own. Instructions from `rune` on consume a character. */
const op = {
  alt: 1,
  altMatch: 2,
  capture: 3,
  assertion: 4,
  match: 6,
  nop: 7,
  rune: 8,
  any: 10,
  anyButNewline: 11,
} as const;
const condition = { lineStart: 1, lineEnd: 2, textStart: 4, textEnd: 8, boundary: 16, noBoundary: 32 } as const;
const newline = 10;

/** Thompson's NFA simulation, without submatches. */
class PatternSearch {
  private position = 0;
  /** Instructions that are reached at `position` and not yet followed. */
  private pending: number[] = [];
  /** The last position at which each instruction was followed. */
  private readonly followedAt: Int32Array;

  constructor(
    private readonly program: Program,
    private readonly text: string,
  ) {
    this.followedAt = new Int32Array(program.inst.length).fill(-1);
  }

  /** Follows about `stepsMax` instructions; `undefined` where the result is still open. */
  advance(stepsMax: number): boolean | undefined {
    const { program, text, followedAt } = this;
    for (let steps = 0; steps <= stepsMax;) {
      const { position, pending } = this;
      const codePoint = text.codePointAt(position) ?? -1;
      const holding = conditionsBetween(position === 0 ? -1 : text.charCodeAt(position - 1), codePoint);
      const next: number[] = [];
      for (let at: number | undefined = program.start; at !== undefined; at = pending.pop()) {
        steps += 1;
        if (followedAt[at] === position) continue;
        followedAt[at] = position;
        const instruction = program.inst[at] as Instruction;
        if (instruction.op === op.match) return true;
        if (instruction.op < op.rune) follow(instruction, holding, pending);
        else if (accepts(instruction, codePoint)) next.push(instruction.out);
      }
      if (codePoint < 0) return false;
      this.pending = next;
      this.position += codePoint > 0xffff ? 2 : 1;
    }
    return undefined;
  }
}

/** Adds where an instruction that consumes nothing leads. */
function follow({ op: code, out, arg }: Instruction, holding: number, pending: number[]): void {
  if (code === op.alt || code === op.altMatch) pending.push(out, arg);
  else if (code === op.capture || code === op.nop || (code === op.assertion && (arg & ~holding) === 0))
    pending.push(out);
}

function accepts(instruction: Instruction, codePoint: number): boolean {
  if (instruction.op === op.any) return true;
  return instruction.op === op.anyButNewline ? codePoint !== newline : instruction.matchRune(codePoint);
}

/** -1 stands for either end of the text. */
function conditionsBetween(before: number, after: number): number {
  let holding: number = isWord(before) === isWord(after) ? condition.noBoundary : condition.boundary;
  if (before < 0) holding |= condition.textStart;
  if (before < 0 || before === newline) holding |= condition.lineStart;
  if (after < 0) holding |= condition.textEnd;
  if (after < 0 || after === newline) holding |= condition.lineEnd;
  return holding;
}

function isWord(codePoint: number): boolean {
  return codePoint > 0 && codePoint < 128 && /\w/.test(String.fromCharCode(codePoint));
}

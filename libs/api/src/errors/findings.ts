/** What one response reports. A request may have a mistake in each of its values, and each message may repeat a long path. */
export const findingsMax = 1_000;
const charactersMax = 256 * 1024;

/** The first findings about a request; those that come when it is full are dropped. */
export class Findings<T = string> {
  readonly items: T[] = [];
  private characters = 0;

  get isFull(): boolean {
    return this.items.length >= findingsMax || this.characters >= charactersMax;
  }

  /** `characters`: of its text. */
  add(finding: T, characters = typeof finding === 'string' ? finding.length : 0): void {
    if (this.isFull) return;
    this.items.push(finding);
    this.characters += characters;
  }
}

/** `flatMap` that skips the remaining items once it has more findings than a response can show. */
export function findingsOfEach<I, T>(items: readonly I[], check: (item: I, index: number) => readonly T[]): T[] {
  const findings: T[] = [];
  for (let index = 0; index < items.length && findings.length <= findingsMax; index += 1) {
    for (const finding of check(items[index] as I, index)) findings.push(finding);
  }
  return findings;
}

/** What upstream's own test of a name said when it last ran against a cluster with real containers. */
export interface Verdict {
  readonly verdict: 'passes' | 'fails';
  /** Why it fails; written by hand. */
  readonly reason: string;
}

export type Verdicts = ReadonlyMap<string, Verdict>;

/** Of the lines in `tools/conformance/upstream-verdicts.tsv`: name, verdict, reason. */
export function readVerdicts(text: string): Verdicts {
  const lines = text.split('\n').filter((line) => line !== '');
  return new Map(
    lines.map((line) => {
      const [name = '', verdict, reason = ''] = line.split('\t');
      if (verdict !== 'passes' && verdict !== 'fails') throw new Error(`no verdict of upstream's tests: ${line}`);
      return [name, { verdict, reason }];
    }),
  );
}

export function writeVerdicts(verdicts: Verdicts): string {
  const lines = [...verdicts].map(([name, { verdict, reason }]) => `${name}\t${verdict}\t${reason}`.trimEnd());
  return `${lines.toSorted().join('\n')}\n`;
}

/** The others, such as `skipped` and `interrupted`, say nothing about the cluster. */
const failures: ReadonlySet<string | undefined> = new Set(['failed', 'panicked', 'timedout']);

/** Adds what a JUnit report of upstream's suite says of the conformance tests. A reason stays for as long as its test fails. */
export function withReport(known: Verdicts, junit: string): Verdicts {
  const merged = new Map(known);
  for (const [, written = '', status] of junit.matchAll(/<testcase name="([^"]*)"[^>]*? status="([^"]*)"/g)) {
    const name = /^\[It\] (.*) \[Conformance\]/.exec(plainText(written))?.[1];
    if (name === undefined) continue;
    if (status === 'passed') merged.set(name, { verdict: 'passes', reason: '' });
    else if (failures.has(status)) merged.set(name, { verdict: 'fails', reason: known.get(name)?.reason ?? '' });
  }
  return merged;
}

const characters: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

function plainText(xml: string): string {
  return xml.replace(/&(?:#(\d+)|(\w+));/g, (whole, code, name) =>
    code === undefined ? (characters[name] ?? whole) : String.fromCodePoint(Number(code)),
  );
}

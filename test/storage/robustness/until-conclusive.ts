import { runHistory, type Scenario, scenarioText } from './history.ts';
import type { Verdict } from './traffic.ts';

const attemptsMax = 3;

/** Repeats a scenario while it is inconclusive, and prints each history's verdict. Returns them all, so the last one decides. */
export async function untilConclusive(scenario: Scenario): Promise<Verdict[]> {
  const verdicts: Verdict[] = [];
  do {
    const verdict = await runHistory(scenario);
    verdicts.push(verdict);
    print(`${scenarioText(scenario)}: ${verdict.outcome} ${verdict.reason} ${JSON.stringify(verdict.counts ?? {})}`);
  } while (verdicts.at(-1)?.outcome === 'inconclusive' && verdicts.length < attemptsMax);
  return verdicts;
}

/** Jest's console would add a stack to each line. */
export function print(line: string): void {
  process.stderr.write(`${line}\n`);
}

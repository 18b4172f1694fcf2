import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';

/** Steps that run back to back; README.md lists them. */
export type Stage = Readonly<Record<string, unknown>>;

export interface Scenario {
  /** The file's name and the title. */
  readonly name: string;
  /** Also the prefix of its cluster-scoped objects. */
  readonly namespace: string;
  readonly stages: readonly Stage[];
}

/** A directory of scenarios that run on one cluster. */
export interface ScenarioGroup {
  readonly name: string;
  /** 1 where the outcome depends on all nodes or pods of the cluster. */
  readonly concurrency: number;
  /** The zone of each node that all its scenarios use. */
  readonly nodes: Readonly<Record<string, string>>;
  readonly scenarios: readonly Scenario[];
}

const groups: readonly Omit<ScenarioGroup, 'scenarios'>[] = [
  { name: 'shared', concurrency: 20, nodes: { worker: 'east' } },
  { name: 'scheduling', concurrency: 1, nodes: { n1: 'east', n2: 'east', n3: 'west' } },
  { name: 'outage', concurrency: 1, nodes: {} },
];

export function scenarioGroups(pattern = /./): ScenarioGroup[] {
  return groups
    .map((group) => ({ ...group, scenarios: scenariosIn(group.name).filter(({ name }) => pattern.test(name)) }))
    .filter(({ scenarios }) => scenarios.length > 0);
}

function scenariosIn(group: string): Scenario[] {
  const directory = new URL(`scenarios/${group}/`, import.meta.url);
  return readdirSync(directory)
    .sort()
    .flatMap((file) => {
      const scenarios: Record<string, Stage[]> = parse(readFileSync(new URL(file, directory), 'utf8'));
      return Object.entries(scenarios).map(([title, stages]) => {
        const name = `${file.replace('.yaml', '')}: ${title}`;
        return { name, namespace: `s${createHash('sha256').update(name).digest('hex').slice(0, 7)}`, stages };
      });
    });
}

import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { kubernetesVersions } from '../../libs/api/src/version/versioned-fact.ts';

/** A release emulates the three versions before it, and so knows their gates. */
const sources = [
  { upTo: 35, kubernetes: 'v1.35.12', libraries: 'v0.35.12' },
  { upTo: 38, kubernetes: 'v1.38.0', libraries: 'v0.38.0' },
];

type Lives = Record<string, { minor: number; isOn: boolean; isLocked: boolean }[]>;

/** A line for each gate, with its default in each version: `-` where it does not exist, `off`, `on` or `locked`. */
export function gateFacts(): string {
  const read = sources.map((source) => ({ ...source, lives: livesIn(source) }));
  const names = [...new Set(read.flatMap(({ lives }) => Object.keys(lives)))].sort();
  const stateOf = (name: string, version: string) => {
    const minor = Number(version.split('.')[1]);
    const source = read.find(({ upTo }) => minor <= upTo);
    if (!source) throw new Error(`gate-facts.ts has no source for ${version}`);
    const step = source.lives[name]?.findLast((one) => one.minor <= minor);
    if (!step) return '-';
    return step.isOn ? (step.isLocked ? 'locked' : 'on') : 'off';
  };
  return names
    .map((name) => `${[name, ...kubernetesVersions.map((version) => stateOf(name, version))].join(' ')}\n`)
    .join('');
}

function livesIn({ kubernetes, libraries }: (typeof sources)[number]): Lives {
  const cwd = mkdtempSync(join(tmpdir(), 'orrery-api-facts-'));
  const go = (...args: string[]): string => execFileSync('go', args, { cwd, encoding: 'utf8' });
  try {
    const { GoMod } = JSON.parse(go('list', '-m', '-json', `k8s.io/kubernetes@${kubernetes}`));
    const staged = readFileSync(GoMod, 'utf8').match(/k8s\.io\/\S+(?= v0\.0\.0$)/gm) ?? [];
    const replacements = staged.map((name) => `replace ${name} => ${name} ${libraries}\n`).join('');
    writeFileSync(
      join(cwd, 'go.mod'),
      `module gates\ngo 1.27.0\nrequire k8s.io/kubernetes ${kubernetes}\n${replacements}`,
    );
    copyFileSync(join(import.meta.dirname, 'gates.go'), join(cwd, 'main.go'));
    return JSON.parse(go('run', '-mod=mod', 'main.go'));
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

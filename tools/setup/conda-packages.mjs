import { delimiter, join } from 'node:path';
import { onPath } from './on-path.mjs';
import { run, say } from './run.mjs';

/** What the system tests need, and Debian 12 lacks or has in too old a version. */
const condaPackages = [
  { name: 'go-nocgo=1.27', program: 'go', why: 'the operators and clients in Go' },
  { name: 'python=3.15', program: 'python3.15', why: 'the Python helper and the kopf operator' },
  { name: 'maven', program: 'mvn', why: 'the example with the Java client; it brings the JDK' },
  { name: 'kubernetes-helm=4.2', program: 'helm', why: "renders Orrery's chart" },
  { name: 'kubernetes-client=1.34', program: 'kubectl', why: 'the tests with real kubectl' },
  {
    name: 'kubernetes-server=1.34',
    program: 'kube-apiserver',
    why: "runs the scaffolded operator on upstream's control plane",
  },
  { name: 'coredns', program: 'coredns', why: "the DNS of upstream's cluster", isLong: true },
  { name: 'opensearch=3.5', program: 'opensearch', why: 'a real destination for shipped logs', isLong: true },
];

const prefixOf = (root, { program }) => join(root, 'node_modules/.cache/orrery/conda', program);

export const condaInstaller = () => ['micromamba', 'mamba', 'conda'].find((name) => onPath(name));

/** Appends them to this process's `PATH`. */
export function useCondaPackages(root) {
  const folders = condaPackages.map((entry) => join(prefixOf(root, entry), 'bin'));
  process.env.PATH = [process.env.PATH, ...folders].join(delimiter);
}

/** Installs the missing ones into the checkout, from conda-forge. A failure is only reported. */
export async function provideCondaPackages(root, { long }) {
  useCondaPackages(root);
  const missing = condaPackages.filter(({ program, isLong }) => (long || !isLong) && !onPath(program));
  if (missing.length === 0) return;
  const list = missing.map(({ program, why }) => `\n  ${program}: ${why}`).join('');
  const installer = condaInstaller();
  if (installer === undefined) return say(`put these on PATH, or micromamba to have them installed:${list}`);
  say(`installing from conda-forge into node_modules/.cache:${list}`);
  for (const entry of missing) {
    const args = ['create', '-y', '-q', '-p', prefixOf(root, entry), '--override-channels', '-c', 'conda-forge'];
    await run(installer, [...args, entry.name]).catch(({ message }) =>
      say(`${message}; continuing without ${entry.program}`),
    );
  }
}

import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CaughtSignals, type Exit, runInForeground } from '../../terminal/foreground.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Names the file in which each API server notes its Kubernetes version. */
const startsVariable = 'ORRERY_ENVTEST_STARTS';

/**
 * Runs a command whose tests use envtest, and then reports the API servers that it started: `go test` and envtest hide what those print.
 * A command that succeeds without any has not tested on Orrery, and fails.
 */
export async function runSuite(command: readonly string[], assets: string, terminal: Terminal): Promise<Exit> {
  const directory = mkdtempSync(join(tmpdir(), 'orrery-suite-'));
  const signals = new CaughtSignals();
  try {
    const file = join(directory, 'starts');
    writeFileSync(file, '');
    const variables = { ...assetVariables(assets), GOFLAGS: uncachedGoFlags(directory), [startsVariable]: file };
    const exit = await runInForeground(command, variables, signals, terminal);
    const starts = readFileSync(file, 'utf8').split('\n').slice(0, -1);
    if (starts.length > 0) {
      const servers = `${starts.length} Orrery API server${starts.length === 1 ? '' : 's'}`;
      terminal.warn(`${command[0]} started ${servers} (Kubernetes ${[...new Set(starts)].sort().join(', ')})`);
      return exit;
    }
    const advice =
      '; check that a test uses envtest, without UseExistingCluster, DownloadBinaryAssets or its own paths';
    terminal.warn(`${command[0]} started no Orrery API server${exit === 0 ? advice : ''}`);
    return exit || 1;
  } finally {
    rmSync(directory, { recursive: true, force: true });
    signals.close();
  }
}

/** Called by each API server. Does nothing unless `runSuite` waits for it. */
export function noteStart(kubernetesVersion: string): void {
  const file = process.env[startsVariable];
  if (file && existsSync(file)) appendFileSync(file, `${kubernetesVersion}\n`);
}

function assetVariables(assets: string): Record<string, string> {
  return {
    KUBEBUILDER_ASSETS: assets,
    // setup-envtest then prints that directory, and downloads nothing.
    ENVTEST_USE_ENV: '1',
    // envtest prefers these to a KUBEBUILDER_ASSETS that a Makefile sets in another way.
    TEST_ASSET_KUBE_APISERVER: join(assets, 'kube-apiserver'),
    TEST_ASSET_ETCD: join(assets, 'etcd'),
  };
}

/** Go could repeat a result that it cached with upstream's binaries. The variable hides flags from `go env -w`, so it includes them. */
function uncachedGoFlags(cwd: string): string {
  const flags = process.env.GOFLAGS || spawnSync('go', ['env', 'GOFLAGS'], { cwd, timeout: 30_000 }).stdout;
  return `-count=1 ${flags ?? ''}`.trim();
}

import { type UpOptions, UsageError } from '../command-line/command-line.ts';
import { lastStart } from './last-start.driver.ts';
import { obstaclesToRealContainers } from './machine-abilities.driver.ts';

/** More nodes are simulated unless real ones are asked for: each has its own images and rules. */
const realNodesByDefaultMax = 5;

/** Resolves `--containers auto`: real containers where the machine can run them. `root` is the cluster's data folder. */
export function chooseContainers(options: UpOptions, say: (line: string) => void, root?: string): 'runc' | 'simulated' {
  const needsRealOnes = options.nodeIps !== undefined || options.cni !== undefined;
  if (options.bus === 'memory' || options.containers === 'simulated') {
    if (needsRealOnes) throw new UsageError('--node-ip and --cni none need real containers');
    return 'simulated';
  }
  const obstacles = obstaclesToRealContainers();
  if (options.containers === 'auto' && obstacles.length === 0)
    obstacles.push(...reasonsToSimulate(options.nodes, root));
  if (obstacles.length === 0) return 'runc';
  if (options.containers === 'runc' || needsRealOnes) throw new UsageError(obstacles.join('\n'));
  say(`pods will be simulated:\n${obstacles.map((obstacle) => `  ${obstacle}`).join('\n')}`);
  return 'simulated';
}

function reasonsToSimulate(nodes: number, root: string | undefined): string[] {
  const remedy = '--containers runc makes them real';
  if (nodes > realNodesByDefaultMax) return [`there are more than ${realNodesByDefaultMax} nodes; ${remedy}`];
  // The pods of such a folder may name images that do not exist, or commands that nobody meant to run.
  const wasSimulated = nodes > 1 && root !== undefined && lastStart(root)?.containers === 'simulated';
  return wasSimulated ? [`the nodes of this data folder were simulated; ${remedy}`] : [];
}

import { type UpOptions, UsageError } from '../command-line/command-line.ts';
import { obstaclesToRealContainers } from './machine-abilities.driver.ts';

/** Resolves `--containers auto`: real containers where the machine can run them. */
export function chooseContainers(options: UpOptions, say: (line: string) => void): 'runc' | 'simulated' {
  if (options.bus === 'memory' || options.containers === 'simulated') return 'simulated';
  const obstacles = obstaclesToRealContainers();
  if (options.nodes > 1) obstacles.push('several nodes with real containers on one machine are still to come');
  if (obstacles.length === 0) return 'runc';
  if (options.containers === 'runc') throw new UsageError(obstacles.join('\n'));
  say(`pods will be simulated:\n${obstacles.map((obstacle) => `  ${obstacle}`).join('\n')}`);
  return 'simulated';
}

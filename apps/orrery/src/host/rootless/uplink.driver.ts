import { spawn } from 'node:child_process';
import { CommandError } from '../../terminal/terminal.ts';
import { uplinkCidr } from './namespace-command.ts';

const restartDelayMs = 1_000;

/** Gives the network namespace of a process egress, except to the host's loopback. slirp4netns is restarted when it dies, and exits with this process. */
export function startUplink(processId: number): Promise<void> {
  const flags = [
    '--configure',
    '--mtu=65520',
    `--cidr=${uplinkCidr}`,
    '--disable-host-loopback',
    '--ready-fd=3',
    '--exit-fd=4',
  ];
  return new Promise((resolve, reject) => {
    const start = (): void => {
      const child = spawn('slirp4netns', [...flags, `${processId}`, 'tap0'], {
        stdio: ['ignore', 'ignore', 'pipe', 'pipe', 'pipe'],
      });
      let errors = '';
      child.stderr?.on('data', (chunk) => {
        errors = `${errors}${chunk}`.slice(-1000);
      });
      child.stdio[3]?.on('data', () => resolve());
      child.on('error', reject).on('close', () => {
        reject(new CommandError(`slirp4netns failed: ${errors.trim()}`));
        setTimeout(start, restartDelayMs).unref();
      });
    };
    start();
  });
}

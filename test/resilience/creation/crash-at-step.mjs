/**
 * For `node --import`: counts the steps of a command, and kills it at step `CRASH_AT`. A step comes before each rename and removal, before and after
 * each start of a process, and when a launcher is ready. With `CRASH_DISK`, that ext4 file system first drops its unsynced writes.
 */
import childProcess from 'node:child_process';
import { openSync, writeSync } from 'node:fs';
import promises from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';

const { CRASH_AT, CRASH_DISK } = process.env;
let steps = 0;

function step(name) {
  steps += 1;
  writeSync(2, `step ${steps}: ${name}\n`);
  if (steps !== Number(CRASH_AT)) return;
  // EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH.
  const script = '$flags = pack "L", 2; ioctl STDIN, 0x8004587D, $flags or die $!';
  if (CRASH_DISK) childProcess.execFileSync('perl', ['-e', script], { stdio: [openSync(CRASH_DISK, 'r'), 1, 2] });
  process.kill(process.pid, 'SIGKILL');
}

for (const name of ['rename', 'rm']) {
  const original = promises[name];
  promises[name] = (...args) => {
    step(`${name} ${args[name === 'rm' ? 0 : 1]}`);
    return original(...args);
  };
}

const { spawn } = childProcess;
childProcess.spawn = (program, args, ...rest) => {
  const name = [program, ...args].join(' ').slice(0, 200);
  step(`start ${name}`);
  const child = spawn(program, args, ...rest);
  step(`started ${name}`);
  return child.channel ? child.on('message', (message) => message === 'ready' && step('ready')) : child;
};
syncBuiltinESMExports();

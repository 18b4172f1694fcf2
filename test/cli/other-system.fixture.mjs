/** Preloaded into Node on Linux: refuses what the system in `EMULATED_PLATFORM` refuses, `darwin` or `win32`. */
import childProcess from 'node:child_process';
import dgram from 'node:dgram';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';

const platform = process.env.EMULATED_PLATFORM;
const { readdirSync, readlinkSync, statSync } = fs;

function refuse(owner, name, code, applies) {
  const original = owner[name];
  const checked = (...args) => {
    if (applies(...args)) throw Object.assign(new Error(`${code}: ${name} ${args[0]}`), { code, syscall: name });
    return original(...args);
  };
  owner[name] = owner === fs.promises ? async (...args) => checked(...args) : checked;
}

function isOpen(path) {
  return readdirSync('/proc/self/fd').some((number) => {
    try {
      return readlinkSync(`/proc/self/fd/${number}`) === path;
    } catch {
      return false;
    }
  });
}

Object.defineProperty(process, 'platform', { value: platform });
for (const name of ['readFile', 'readlink', 'readdir', 'realpath']) {
  const isProc = (path) => String(path).startsWith('/proc/');
  refuse(fs, `${name}Sync`, 'ENOENT', isProc);
  refuse(fs.promises, name, 'ENOENT', isProc);
}
// Users can open a low port only on all addresses.
for (const [{ prototype }, name] of platform === 'darwin'
  ? [
      [net.Server, 'listen'],
      [dgram.Socket, 'bind'],
    ]
  : []) {
  const original = prototype[name];
  prototype[name] = function (...args) {
    const [port, address = '::'] = args;
    if (!(port > 0 && port < 1024) || ['0.0.0.0', '::'].includes(address)) return original.apply(this, args);
    process.nextTick(() => this.emit('error', Object.assign(new Error(`${name} EACCES`), { code: 'EACCES' })));
    return this;
  };
}
if (platform === 'win32') {
  for (const name of ['getuid', 'geteuid', 'getgid', 'getegid']) delete process[name];
  // Every file has the user id 0, whoever runs the test.
  fs.statSync = (...args) => {
    const stats = statSync(...args);
    return stats && Object.assign(stats, { uid: 0 });
  };
  refuse(fs.promises, 'open', 'EPERM', (path) => statSync(path, { throwIfNoEntry: false })?.isDirectory());
  refuse(fs.promises, 'rename', 'EPERM', (_, target) => isOpen(target));
  for (const name of ['spawn', 'execFileSync'])
    refuse(childProcess, name, 'ENOENT', (file) => file.startsWith('/bin/'));
  const { kill } = process;
  process.kill = (id, signal) => kill.call(process, id, signal === 0 ? 0 : 'SIGKILL');
}
syncBuiltinESMExports();

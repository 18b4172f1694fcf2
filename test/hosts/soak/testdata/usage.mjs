/** Prints what Orrery uses on this host, as one line of JSON. It runs beside `.orrery`, on a host where nothing else runs. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);

/** Nothing for a container's process, or one that has just exited. */
function readProcess(pid) {
  try {
    if (readlinkSync(`/proc/${pid}/ns/pid`) !== readlinkSync('/proc/self/ns/pid')) return [];
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const kiB = (field) => Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)?.[1] ?? 0);
    const [binary, descriptors] = [readlinkSync(`/proc/${pid}/exe`), readdirSync(`/proc/${pid}/fd`).length];
    return { binary, descriptors, ownKiB: kiB('RssAnon') + kiB('RssShmem') + kiB('VmSwap'), fileKiB: kiB('RssFile') };
  } catch (error) {
    if (['ENOENT', 'ESRCH', 'EACCES'].includes(error.code)) return [];
    throw error;
  }
}

function diskMiB(paths) {
  const { stdout } = spawnSync('sh', ['-c', `du -xskc ${paths}`], { cwd: '.orrery', encoding: 'utf8', env: { ...process.env, LC_ALL: 'C' } });
  return Math.round(Number(/(\d+)\ttotal/.exec(stdout)[1]) / 102.4) / 10;
}

const pids = readdirSync('/proc').map(Number).filter((pid) => pid > 1 && pid !== process.pid);
const processes = pids.flatMap(readProcess);
// PSS would divide a binary's pages among all hosts of this kernel. A real host has each binary once.
const binaries = [...Map.groupBy(processes, ({ binary }) => binary).values()];
const fileKiB = sum(binaries.map((users) => Math.max(...users.map((user) => user.fileKiB))));
const limited = {
  storageMiB: 'services/storage-*',
  natsMiB: 'nats*',
  historyMiB: 'services/recorder-*',
  recentLogsMiB: 'services/log-collector-*',
};

console.log(
  JSON.stringify({
    memoryMB: Math.round(((sum(processes.map(({ ownKiB }) => ownKiB)) + fileKiB) * 1024) / 1e6),
    descriptors: sum(processes.map(({ descriptors }) => descriptors)),
    processes: pids.length,
    mounts: readFileSync('/proc/mounts', 'utf8').trim().split('\n').length,
    ...Object.fromEntries(Object.entries(limited).map(([name, paths]) => [name, diskMiB(paths)])),
    otherFilesMiB: diskMiB(`${Object.values(limited).map((paths) => `--exclude='./${paths}'`).join(' ')} .`),
  }),
);

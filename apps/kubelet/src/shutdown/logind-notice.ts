import type { ChildProcess, Logger, Processes } from '@orrery/runtime';
import type { ShutdownNotice } from './shutdown-notice.ts';

const announcement = "type='signal',sender='org.freedesktop.login1',member='PrepareForShutdown'";
const delayShutdown = [
  '--what=shutdown',
  '--mode=delay',
  '--who=kubelet',
  '--why=Pods are being stopped',
  'sleep',
  'infinity',
];

/** systemd-logind announces a shutdown on the system's bus, and delays it while a program holds a lock. */
export function logindNotice(processes: Processes, logger: Logger): ShutdownNotice {
  const complain = (error: unknown) => void logger.warn('pods will not be stopped before a shutdown', { error });
  const takeLock = () => processes.spawn('systemd-inhibit', delayShutdown, { stderr: complain }).catch(complain);
  return async (changed) => {
    let lock: ChildProcess | undefined = await takeLock();
    let work = Promise.resolve();
    const stdout = (line: string) => {
      const value = /^\s+boolean (true|false)$/.exec(line)?.[1];
      if (value === undefined) return;
      work = Promise.all([work, changed(value === 'true')]).then(async () => {
        lock?.kill();
        if (value === 'false') lock = await takeLock();
      });
    };
    const monitor = await processes
      .spawn('dbus-monitor', ['--system', announcement], { stdout, stderr: complain })
      .catch(complain);
    return {
      async stop() {
        monitor?.kill();
        await monitor?.exited;
        await work;
        lock?.kill();
      },
    };
  };
}

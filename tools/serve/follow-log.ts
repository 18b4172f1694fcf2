import { followAdmin } from '../../apps/orrery/src/channels/admin/admin-socket.driver.ts';
import { type LogLine, logText } from '../../apps/orrery/src/launcher/logs/log-line.ts';
import type { ServiceLogRequest } from '../../apps/orrery/src/launcher/logs/service-log-feed.ts';
import type { Terminal } from '../../apps/orrery/src/terminal/terminal.ts';

/** Prints what the instances log from the moment when it resolves, until the cluster stops. */
export function followLog(adminSocket: string, instances: readonly string[], terminal: Terminal): Promise<void> {
  const request: ServiceLogRequest = { service: undefined, node: '', tail: 1, follow: true };
  const lines = followAdmin(adminSocket, ['service-logs', request]);
  const caughtUp = Promise.withResolvers<void>();
  const print = async (): Promise<void> => {
    let isNew = false;
    for await (const line of lines) {
      if (line === 'caught-up') {
        isNew = true;
        caughtUp.resolve();
      } else if (isNew && instances.includes(line.unit)) terminal.print(withStack(line, terminal));
    }
  };
  print()
    .catch((error: Error) => terminal.warn(`the log is no longer shown: ${error.message}`))
    .finally(caughtUp.resolve);
  return caughtUp.promise;
}

/** `orrery logs` keeps an error's stack in one line of JSON. */
function withStack(line: LogLine, { paint }: Terminal): string {
  const { error, ...rest } = line;
  const { stack } = Object(error);
  return line.level === 'error' && typeof stack === 'string'
    ? `${logText(rest, paint)}\n${stack}`
    : logText(line, paint);
}

import type { Pod } from '@orrery/api/objects';
import { isRunCheckReason } from '@orrery/api/simulation';
import { awaited, SmallMap, type Task } from '@orrery/runtime';
import { readLogTail } from '../logs/log-tail.ts';
import { findContainer } from '../pod-lifecycle/pod-shape.ts';
import type { RuntimePod } from '../pod-lifecycle/runtime-pod.ts';
import { containerLogPath, podLogFolder } from '../volumes/pod-folders.ts';
import type { NodeContext } from './node-context.ts';

/** Bytes of a termination message, and of a log that stands in for one. */
const messageBytesMax = 4096;
const logBytesMax = 2048;
const logLinesMax = 80;

/** What ended containers left as their last words. */
export class TerminationMessages {
  readonly byContainer = new SmallMap<string, string>();

  constructor(private readonly context: Pick<NodeContext, 'volumeDriver' | 'folders' | 'podLogs' | 'events'>) {}

  /** Reads the messages of containers that have ended since, and reports those that did not really run. */
  *collect(pod: Pod, { containers }: RuntimePod): Task<void> {
    const { volumeDriver, folders, podLogs } = this.context;
    const { name, namespace = '', uid } = pod.metadata;
    for (const container of containers) {
      if (container.state !== 'exited' || this.byContainer.has(container.id)) continue;
      const file = folders.terminationMessage(uid, container.name, container.restartCount);
      const bytes = yield* awaited(volumeDriver.readFile(file, messageBytesMax, 'end'));
      let text = Buffer.from(bytes ?? []).toString('utf8');
      const policy = findContainer(pod, container.name)?.terminationMessagePolicy;
      if (text === '' && policy === 'FallbackToLogsOnError' && container.exitCode !== 0) {
        const path = `${podLogFolder(namespace, name, uid)}/${containerLogPath(container.name, container.restartCount)}`;
        text = yield* awaited(readLogTail(podLogs, path, logLinesMax, logBytesMax));
      }
      this.byContainer.set(container.id, text);
      if (isRunCheckReason(container.reason))
        this.context.events.containerEvent(pod, container.name, 'Warning', container.reason, container.message);
    }
    const present = new Set(containers.map(({ id }) => id));
    for (const id of [...this.byContainer.keys()]) if (!present.has(id)) this.byContainer.delete(id);
  }
}

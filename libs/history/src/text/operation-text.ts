import type { Operation } from '../operation.ts';

const targetsMax = 3;

/** What its user did: `advanced the clock by 5m`. It contains users' text, unescaped. */
export function operationText(operation: Operation): string {
  const { error } = operation;
  return error === undefined ? actionOf(operation) : `${actionOf(operation)}, which failed: ${error}`;
}

function actionOf({ kind, subject, targets = [], versions }: Operation): string {
  switch (kind) {
    case 'advance':
      return `advanced the clock by ${subject}`;
    case 'pause':
      return 'paused the clock';
    case 'resume':
      return 'resumed the clock';
    case 'restore':
      return subject ? `restored the snapshot ${subject}` : 'restored a snapshot';
    case 'fork':
      return `forked this cluster from ${subject || 'a snapshot'}`;
    case 'import':
      return `imported this cluster from ${subject || 'a dump'}`;
    case 'fault': {
      const named = [...targets.slice(0, targetsMax), ...(targets.length > targetsMax ? ['…'] : [])];
      return `injected the fault ${subject}${named.length > 0 ? ` into ${named.join(', ')}` : ''}`;
    }
    case 'experiment':
      return `ran the experiment ${subject}`;
    case 'upgrade':
      return versions
        ? `upgraded Kubernetes from ${versions.from} to ${versions.to}`
        : `upgraded the cluster to ${subject}`;
  }
}

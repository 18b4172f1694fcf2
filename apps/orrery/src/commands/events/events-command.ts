import { shownEventText } from '@orrery/bus';
import { beginsWith, topicOf, topics, UsageError } from '@orrery/cluster/basics';
import { eventText } from '@orrery/cluster/events';
import { plain } from '@orrery/runtime';
import { followAdmin } from '../../channels/admin/admin-socket.driver.ts';
import type { Following } from '../../command-line/follow-flags.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import type { EventQuery } from '../../launcher/verbs/event-feed.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { maskEvent } from './mask-event.ts';
import { messageDecoder } from './message-decoder.driver.ts';

/** Prints the registry log of a running cluster and, while following, its bus. Ends when the cluster does. */
export async function events(
  { adminSocket }: Cluster,
  subject: string | undefined,
  { showsSecrets, ...following }: Following & { readonly showsSecrets: boolean },
  terminal: Terminal,
): Promise<void> {
  const query: EventQuery = { pattern: subject ?? '*', ...following };
  if (topicOf(query.pattern) === 'events') return printStreams(adminSocket, query, terminal);
  checkQuery(query);
  const decode = messageDecoder();
  for await (const line of followAdmin(adminSocket, ['events', query])) {
    if (line === 'following') {
      terminal.warn('following; press Ctrl-C to stop');
    } else {
      const event = decode(line);
      terminal.result(showsSecrets ? event : maskEvent(event), eventText(event, terminal.paint));
    }
  }
}

/** The stored events of the users' services. */
async function printStreams(adminSocket: string, query: EventQuery, terminal: Terminal): Promise<void> {
  for await (const line of followAdmin(adminSocket, ['streams', query])) {
    if (line === 'following') terminal.warn('following; press Ctrl-C to stop');
    else terminal.result(line, plain(shownEventText(line)));
  }
}

function checkQuery({ pattern, follow }: EventQuery): void {
  const topic = topicOf(pattern);
  if (beginsWith('registry', topic)) return;
  if (!topics.has(topic)) {
    throw new UsageError(
      `"${pattern}" is not a NATS subject; for Kubernetes Events run kubectl get events, and for one object's history orrery why KIND/NAME\n` +
        `orrery events takes a subject that begins with one of ${[...topics.keys(), 'events'].join(', ')}, as in: orrery events registry.core.pods`,
    );
  }
  if (!follow) throw new UsageError(`messages on ${topic} are not kept: add --follow to see new ones`);
}

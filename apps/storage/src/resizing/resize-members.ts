import { type Bus, isUnanswered, type Subjects } from '@orrery/bus';
import { storagev1 } from '@orrery/proto';
import type { Host, Milliseconds } from '@orrery/runtime';

const Action = storagev1.MemberChangeRequest_Action;
const retryDelay: Milliseconds = 500;
const requestTimeout: Milliseconds = 3_000;

interface Connection {
  readonly bus: Bus;
  readonly subjects: Subjects;
  readonly host: Pick<Host, 'clock' | 'timers'>;
}

class RefusedError extends Error {}

class ResizeError extends Error {
  override readonly name = 'ResizeError';
}

/**
 * Makes exactly the chosen members the voters, one change at a time, and yields each. A new member must run, and votes only once it has caught up. It can be
 * repeated after any failure.
 */
export async function* resizeMembers(
  connection: Connection,
  choice: readonly string[] | ((current: readonly string[]) => readonly string[]),
  timeout: Milliseconds,
): AsyncGenerator<string> {
  const { clock, timers } = connection.host;
  const deadline = clock.monotonic() + timeout;
  const wantedOf = typeof choice === 'function' ? choice : () => choice;
  for (let wanted = wantedOf([]); ;) {
    try {
      const members = await ask(connection, { $case: 'memberList', value: { linearizable: true } });
      wanted = wantedOf(members.map(({ name }) => name));
      const change = nextChange(members, wanted);
      if (change === undefined) return;
      const [action, member, done] = change;
      await ask(connection, { $case: 'memberChange', value: { action, member, peerUrls: [] } });
      yield `${member} ${done}`;
    } catch (cause) {
      if (!(cause instanceof RefusedError) && !isUnanswered(cause)) throw cause;
      if (clock.monotonic() > deadline)
        throw new ResizeError(`storage did not get the members ${wanted.join(', ')}: ${(cause as Error).message}`, {
          cause,
        });
      await timers.sleep(retryDelay);
    }
  }
}

function nextChange(members: readonly storagev1.Member[], wanted: readonly string[]) {
  const surplus = members.findLast(({ name }) => !wanted.includes(name));
  if (surplus) return [Action.ACTION_REMOVE, surplus.name, 'was removed'] as const;
  const learner = members.find(({ isLearner }) => isLearner);
  if (learner) return [Action.ACTION_PROMOTE, learner.name, 'has caught up, and votes'] as const;
  const missing = wanted.find((one) => !members.some(({ name }) => name === one));
  return missing === undefined ? undefined : ([Action.ACTION_ADD_LEARNER, missing, 'was added as a learner'] as const);
}

async function ask({ bus, subjects }: Connection, operation: storagev1.Request['operation']) {
  const request = storagev1.Request.encode({ requestId: '', operation }).finish();
  const { result } = storagev1.Response.decode(
    await bus.request(subjects.kv(), request, { timeoutMs: requestTimeout }),
  );
  if (result?.$case === 'memberList' || result?.$case === 'memberChange') return result.value.members;
  throw new RefusedError(result?.$case === 'error' ? result.value.message : 'no result');
}

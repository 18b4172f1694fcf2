import { useCall } from '../connection/index.ts';
import { Badge } from '../design/index.ts';
import { Facts, Section } from './instance-details.tsx';
import { useTicks } from './use-ticks.ts';

const intervalMs = 2000;

/** The consumers of users' events: all, or those of one service. */
export function EventConsumers({ service }: { service?: string }) {
  const { data, problem } = useCall('orrery.consumers', {}, useTicks(intervalMs));
  const consumers = data?.consumers.filter((one) => service === undefined || one.service === service) ?? [];
  const unreadable = service === undefined ? (data?.unreadable ?? []) : [];
  if (consumers.length + unreadable.length === 0) return null;
  return (
    <Section title="Event consumers">
      <Problems texts={problem ? [problem.message] : unreadable.map(({ text }) => text)} />
      {consumers.map(({ service, stream, state, backlog, deadLetters, handler, problems }) => (
        <div key={`${service} ${stream}`} class="orrery-consumer">
          <div class="row">
            <strong class="truncate">{`${stream} → ${service}`}</strong>
            <Badge tone={state === 'running' && problems.length === 0 ? 'ok' : 'warn'}>{state}</Badge>
          </div>
          <Facts
            rows={[
              ['backlog', backlog],
              ['dead letters', deadLetters],
              ['handler', handler],
            ]}
          />
          <Problems texts={problems} />
        </div>
      ))}
    </Section>
  );
}

function Problems({ texts }: { texts: readonly string[] }) {
  return (
    <>
      {texts.map((text) => (
        <p key={text} class="orrery-problem">
          {text}
        </p>
      ))}
    </>
  );
}

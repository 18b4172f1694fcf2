import type { HostView, Picture } from '../../src/orrery/picture.ts';
import { Badge } from '../design/index.ts';
import { Section } from './instance-details.tsx';
import { conditionOf, conditionOfHost } from './wording.ts';

type Select = (id: string | undefined) => void;

interface StripProps {
  readonly hosts: readonly HostView[];
  readonly selected: string | undefined;
  readonly select: Select;
}

/** One button for each host, below the drawing. */
export function HostStrip({ hosts, selected, select }: StripProps) {
  if (hosts.length === 0) return null;
  return (
    <ul class="orrery-hosts" aria-label="Hosts">
      {hosts.map((host) => {
        const id = `host/${host.node}`;
        const { tone, text } = conditionOfHost(host);
        return (
          <li key={id}>
            <button
              type="button"
              class="button"
              aria-pressed={id === selected}
              onClick={() => select(id === selected ? undefined : id)}
            >
              {hostTitle(host)} <Badge tone={tone}>{text}</Badge>
            </button>
          </li>
        );
      })}
    </ul>
  );
}

export function hostTitle({ node, address, isServer }: HostView): string {
  if (address === '') return 'this host';
  return `${isServer ? 'server' : 'worker'} ${node}`;
}

/** A link to the host that runs an instance, where there are several. */
export function HostLink({
  picture: { hosts = [] },
  unit,
  select,
}: {
  picture: Picture;
  unit: string;
  select: Select;
}) {
  const host = hosts.find(({ instances }) => instances.some((one) => one.unit === unit));
  if (!host || hosts.length === 1) return null;
  return (
    <button type="button" class="button quiet" onClick={() => select(`host/${host.node}`)}>
      on {hostTitle(host)}
    </button>
  );
}

/** As the host's table in `orrery status`. */
export function HostedInstances({ host }: { host: HostView }) {
  if (host.instances.length === 0) return null;
  return (
    <Section title="Instances">
      {host.instances.map((one) => (
        <div key={one.unit}>
          <div class="orrery-hosted">
            <span class="truncate">{one.unit}</span>
            <Badge tone={conditionOf(one).tone}>{conditionOf(one).text || 'unknown'}</Badge>
          </div>
          {one.health !== 'healthy' && one.message && <p class="orrery-problem">{one.message}</p>}
        </div>
      ))}
    </Section>
  );
}

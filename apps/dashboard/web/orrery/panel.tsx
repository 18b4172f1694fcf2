import type { ComponentChildren } from 'preact';
import type {
  BeltView,
  HostedInstance,
  HostView,
  InstanceView,
  NodeView,
  Picture,
  PodCounts,
} from '../../src/orrery/picture.ts';
import { Badge, countText, Icon } from '../design/index.ts';
import { objectHref, param, setParams } from '../navigation/index.ts';
import { EventConsumers } from './event-consumers.tsx';
import { ActiveFaults, FaultControls } from './faults.tsx';
import { HostedInstances, HostLink, hostTitle } from './hosts.tsx';
import { Facts, InstanceFacts, Section, ServiceLog, Traffic } from './instance-details.tsx';
import { type Condition, conditionOf, conditionOfHost, conditionOfNode, podCount, rateText, sumOf } from './wording.ts';

interface PanelProps {
  readonly picture: Picture;
  readonly selected: string | undefined;
  select(id: string | undefined): void;
}

/** The details of what is selected, or else of the cluster. */
export function Panel({ picture, selected, select }: PanelProps) {
  const instance = picture.instances.find(({ unit }) => selected === `instance/${unit}`);
  const node = picture.nodes.find(({ name }) => selected === `node/${name}`);
  const broker = picture.brokers?.find(({ unit }) => selected === `broker/${unit}`);
  const host = picture.hosts?.find((one) => selected === `host/${one.node}`);
  const close = () => select(undefined);
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls
    <section class="orrery-panel card" aria-label="Details" tabIndex={0}>
      {instance ? (
        <InstancePanel key={selected} picture={picture} instance={instance} select={select} />
      ) : broker ? (
        <BrokerPanel picture={picture} broker={broker} select={select} />
      ) : host ? (
        <HostPanel host={host} close={close} />
      ) : node ? (
        <NodePanel key={selected} picture={picture} node={node} close={close} />
      ) : picture.belt && selected === 'belt' ? (
        <BeltPanel belt={picture.belt} select={select} />
      ) : (
        <Overview picture={picture} select={select} />
      )}
    </section>
  );
}

function Head(props: { title: string; condition?: Condition; children?: ComponentChildren; close?(): void }) {
  return (
    <div class="orrery-head">
      <h2>{props.title}</h2>
      {props.close && (
        <button type="button" class="button quiet" aria-label="Close details" onClick={props.close}>
          <Icon name="close" />
        </button>
      )}
      <div class="row">
        {props.condition?.text && <Badge tone={props.condition.tone}>{props.condition.text}</Badge>}
        {props.children}
      </div>
    </div>
  );
}

function Overview({ picture, select }: Omit<PanelProps, 'selected'>) {
  const { totals, writers, flows, isLive } = picture;
  const all = [...picture.instances, ...picture.nodes.flatMap((node) => node.instances)];
  const troubled = [
    ...(picture.hosts ?? [])
      .filter(({ state }) => state !== 'reachable')
      .map((host) => ({ id: `host/${host.node}`, name: hostTitle(host), ...conditionOfHost(host) })),
    ...(picture.brokers ?? []).map((one) => ({ id: `broker/${one.unit}`, name: one.unit, ...conditionOf(one) })),
    ...picture.instances.map((one) => ({ id: `instance/${one.unit}`, name: one.unit, ...conditionOf(one) })),
    ...picture.nodes.map((node) => ({ id: `node/${node.name}`, name: node.name, ...conditionOfNode(node) })),
  ].filter(({ tone }) => tone === 'bad' || tone === 'warn');
  const leaders = picture.instances.filter(({ leader }) => leader);
  const requests = sumOf(flows, ({ from, to }) => (isLive ? to : from) === 'api');
  const mostWrites = writers?.users[0]?.writes ?? 1;
  return (
    <>
      <Head title="The cluster" />
      {picture.problem && <p class="orrery-problem">Nodes and pods may be out of date: {picture.problem}</p>}
      <dl class="orrery-figures">
        <Figure name="nodes Ready" value={totals ? `${totals.nodesReady}/${totals.nodes}` : '?'} />
        <Figure name="pods ready" value={totals ? `${totals.pods.running}/${podCount(totals.pods)}` : '?'} />
        <Figure name={isLive ? 'API requests' : 'API writes'} value={rateText(requests)} />
      </dl>
      {totals && totals.unscheduled > 0 && (
        <p class="orrery-problem">{countText(totals.unscheduled, 'pod')} without a node</p>
      )}
      {troubled.length > 0 && (
        <Section title="Needs attention">
          {troubled.map(({ id, name, tone, text }) => (
            <button key={id} type="button" class="orrery-item" onClick={() => select(id)}>
              <span class="truncate">{name}</span>
              <Badge tone={tone}>{text}</Badge>
            </button>
          ))}
        </Section>
      )}
      <ActiveFaults instances={all} />
      {isLive && <EventConsumers />}
      {leaders.length > 0 && (
        <Section title="Leaders">
          <Facts rows={leaders.map(({ service, unit }) => [service, unit])} />
        </Section>
      )}
      {writers && (
        <Section title={`Writes in the last ${countText(Math.round(writers.windowMs / 1000), 'second')}`}>
          {writers.users.length === 0 && <p class="muted">Nobody has written anything.</p>}
          {writers.users.map(({ user, writes }) => (
            <div key={user} class="orrery-writer" style={{ '--share': `${(100 * writes) / mostWrites}%` }}>
              <span class="truncate" title={user}>
                {user.replace(/^system:(serviceaccount:kube-system:)?/, '')}
              </span>
              <span class="number">{writes}</span>
            </div>
          ))}
        </Section>
      )}
      {isLive && (
        <p class="muted orrery-hint">Select a service or a node to see its health and log, or to inject a fault.</p>
      )}
    </>
  );
}

function Figure({ name, value }: { name: string; value: string }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  );
}

const liveOnly = <p class="muted">Health, lag, logs and faults are live only.</p>;

function InstancePanel({ picture, instance, select }: Omit<PanelProps, 'selected'> & { instance: InstanceView }) {
  const { unit, service, leader } = instance;
  const follower = service === 'storage' ? 'follower' : 'standby';
  return (
    <>
      <Head title={unit} condition={conditionOf(instance)} close={() => select(undefined)}>
        {leader !== undefined && <Badge tone={leader ? 'accent' : 'neutral'}>{leader ? 'leader' : follower}</Badge>}
        <HostLink picture={picture} unit={unit} select={select} />
      </Head>
      <ActiveFaults instances={[instance]} />
      {picture.isLive ? <FaultControls aim={{ instance: unit }} instances={[instance]} /> : liveOnly}
      {picture.isLive && <EventConsumers service={service} />}
      <InstanceFacts instance={instance} />
      <Traffic flows={picture.flows} body={`instance/${unit}`} />
      {picture.isLive && <ServiceLog unit={unit} />}
    </>
  );
}

function BrokerPanel({ picture, broker, select }: Omit<PanelProps, 'selected'> & { broker: HostedInstance }) {
  return (
    <>
      <Head title={broker.unit} condition={conditionOf(broker)} close={() => select(undefined)}>
        {broker.leader && <Badge tone="accent">leader</Badge>}
        <HostLink picture={picture} unit={broker.unit} select={select} />
      </Head>
      {broker.message && <p class="orrery-problem">{broker.message}</p>}
      <p class="muted">NATS carries the traffic between the services. Its leader is that of the registry log.</p>
    </>
  );
}

function HostPanel({ host, close }: { host: HostView; close(): void }) {
  return (
    <>
      <Head title={hostTitle(host)} condition={conditionOfHost(host)} close={close}>
        <span class="muted">{host.address}</span>
      </Head>
      {host.problem && <p class="orrery-problem">{host.problem}</p>}
      <HostedInstances host={host} />
    </>
  );
}

function NodePanel({ picture, node, close }: { picture: Picture; node: NodeView; close(): void }) {
  const { name, instances } = node;
  const chosen = instances.find(({ unit }) => unit === param('unit'));
  return (
    <>
      <Head title={name} condition={conditionOfNode(node)} close={close}>
        <a href={objectHref({ group: '', resource: 'nodes', namespace: '', name })}>Open the Node</a>
      </Head>
      <p>{podsText(node.pods)}</p>
      {!picture.isLive && liveOnly}
      {picture.isLive && instances.length === 0 && (
        <p class="muted">
          This cluster did not start the node's services, so it cannot report on them or inject faults.
        </p>
      )}
      {instances.length > 0 && (
        <Section title="Services">
          {instances.map((one) => (
            <button
              key={one.unit}
              type="button"
              class="orrery-item"
              aria-pressed={one === chosen}
              onClick={() => setParams({ unit: one === chosen ? undefined : one.unit })}
            >
              <span class="truncate">{one.service}</span>
              <Badge tone={conditionOf(one).tone}>{conditionOf(one).text || 'unknown'}</Badge>
            </button>
          ))}
        </Section>
      )}
      <ActiveFaults instances={instances} />
      {chosen && <FaultControls aim={{ instance: chosen.unit }} instances={[chosen]} />}
      {!chosen && instances.length > 0 && <FaultControls aim={{ node: name }} instances={instances} />}
      {chosen ? <InstanceFacts instance={chosen} /> : <Traffic flows={picture.flows} body={`node/${name}`} />}
      {chosen && <ServiceLog key={chosen.unit} unit={chosen.unit} />}
    </>
  );
}

function BeltPanel({ belt, select }: { belt: BeltView; select: PanelProps['select'] }) {
  return (
    <>
      <Head title={countText(belt.count, 'more node')} close={() => select(undefined)} />
      <p class="muted">Their traffic is counted as writes. Select one to draw it.</p>
      <input
        class="input"
        type="search"
        aria-label="Find a node"
        placeholder="Find a node"
        value={param('search') ?? ''}
        onInput={({ currentTarget }) => setParams({ search: currentTarget.value })}
      />
      <div>
        {belt.listed.length === 0 && <p class="muted">No other node has that in its name.</p>}
        {belt.listed.map(({ name, ready, pods }) => (
          <button key={name} type="button" class="orrery-item" onClick={() => select(`node/${name}`)}>
            <span class="truncate">{name}</span>
            {ready ? <span class="muted">{countText(podCount(pods), 'pod')}</span> : <Badge tone="bad">NotReady</Badge>}
          </button>
        ))}
      </div>
    </>
  );
}

function podsText(pods: PodCounts): string {
  const names = { running: 'ready', pending: 'not ready', failing: 'failing', completed: 'completed' };
  const states = (Object.keys(names) as (keyof PodCounts)[]).filter((state) => pods[state] > 0);
  const parts = states.map((state) => `${pods[state]} ${names[state]}`);
  return parts.length === 0 ? 'No pods' : `${countText(podCount(pods), 'pod')}: ${parts.join(', ')}`;
}

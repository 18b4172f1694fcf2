import type { ComponentChildren } from 'preact';
import type { BeltView, InstanceView, NodeView, PodCounts } from '../../src/orrery/picture.ts';
import { countText } from '../design/index.ts';
import { onOrbit, orbits, type Place } from './layout.ts';
import { type Condition, conditionOf, conditionOfNode, podCount, shortened } from './wording.ts';

export interface Choice {
  readonly id: string;
  readonly place: Place;
  readonly isSelected: boolean;
  /** A host is selected, and it runs on another. */
  readonly isElsewhere: boolean;
  select(id: string): void;
}

interface BodyProps extends Choice {
  readonly kind: string;
  readonly name: string;
  readonly condition: Condition;
  /** Below the name, unless something is wrong. */
  readonly detail: string;
  /** The radius with all that surrounds it. */
  readonly reach?: number;
  readonly isLabelAbove?: boolean;
  readonly children?: ComponentChildren;
}

const moonRings = [
  { radius: 28, room: 14 },
  { radius: 37, room: 22 },
];
const asteroidsMax = 400;

function Body({ id, place, isSelected, select, kind, name, condition, detail, children, ...label }: BodyProps) {
  const { reach = place.radius + 5, isLabelAbove = false, isElsewhere } = label;
  const isTroubled = condition.tone === 'bad' || condition.tone === 'warn';
  const second = isTroubled ? condition.text : detail;
  const top = isLabelAbove ? -reach - (second ? 22 : 7) : reach + 15;
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' && event.key !== ' ') return;
    event.preventDefault();
    event.stopPropagation();
    select(id);
  };
  return (
    // biome-ignore lint/a11y/useSemanticElements: SVG has no button element
    <g
      class={`orrery-body body-${kind} tone-${condition.tone}${isElsewhere ? ' is-elsewhere' : ''}`}
      transform={`translate(${place.x} ${place.y})`}
      role="button"
      tabindex={0}
      aria-pressed={isSelected}
      onClick={() => select(id)}
      onKeyDown={onKeyDown}
    >
      <circle class="body-focus" r={reach + 2} />
      {isTroubled && <circle class="body-alarm" r={place.radius + 4} />}
      <circle class="body-globe" r={place.radius} />
      <circle r={place.radius} fill="url(#orrery-shade)" />
      {children}
      <text class={place.inRow ? 'body-unseen' : 'body-name'} y={top}>
        {shortened(name)}
      </text>
      {!isTroubled && <text class="body-unseen">{condition.text}</text>}
      <text class={place.inRow ? 'body-unseen' : 'body-detail'} y={top + 15}>
        {second}
      </text>
    </g>
  );
}

export function InstanceBody({ instance, rate, ...choice }: Choice & { instance: InstanceView; rate: string }) {
  const { unit, service, leader } = instance;
  const kind = ['storage', 'apiserver', 'nats'].includes(service) ? service : 'service';
  const { inRow } = choice.place;
  const role =
    leader === undefined ? '' : leader ? 'leader' : kind === 'storage' || kind === 'nats' ? 'follower' : 'standby';
  return (
    <Body
      {...choice}
      kind={leader === false ? `${kind} body-standby` : kind}
      name={unit}
      condition={conditionOf(instance)}
      detail={[role, kind !== 'storage' && rate].filter(Boolean).join(' · ')}
      isLabelAbove={kind === 'storage' && choice.place.y < -30}
    >
      {inRow && (
        <text class="body-detail" y={-16}>
          {unit.slice(service.length + 1)}
        </text>
      )}
      {inRow?.index === 0 && (
        <text class="body-name" x={-inRow.offset} y={29}>
          {shortened(service)}
        </text>
      )}
      {leader && (
        <path
          class="body-star"
          d="M0-10 2.6-2.6 10 0 2.6 2.6 0 10-2.6 2.6-10 0-2.6-2.6Z"
          transform={`scale(${choice.place.radius / 18})`}
        />
      )}
    </Body>
  );
}

export function NodeBody({ node, rate, ...choice }: Choice & { node: NodeView; rate: string }) {
  const moons = moonsOf(node.pods);
  const rings = moonRings.slice(0, moons.length > (moonRings[0]?.room ?? 0) ? 2 : 1);
  const detail = [countText(podCount(node.pods), 'pod'), rate].filter(Boolean).join(' · ');
  const reach = (rings.at(-1)?.radius ?? 0) + 3;
  return (
    <Body {...choice} kind="node" name={node.name} condition={conditionOfNode(node)} detail={detail} reach={reach}>
      {rings.map(({ radius, room }) => {
        const own = moons.splice(0, room);
        return (
          <g key={radius} class="moons">
            <circle class="moon-orbit" r={radius} />
            {own.map((state, index) => (
              <circle
                key={index}
                class={`moon pod-${state}`}
                r={3}
                cx={radius}
                transform={`rotate(${(360 * index) / own.length - 60})`}
              />
            ))}
          </g>
        );
      })}
    </Body>
  );
}

/** One for each pod; where there are too many, in proportion, and at least one for each state. */
function moonsOf(pods: PodCounts): string[] {
  const room = moonRings.reduce((sum, ring) => sum + ring.room, 0);
  const scale = Math.min(1, room / Math.max(1, podCount(pods)));
  const states = ['failing', 'pending', 'completed', 'running'] as const;
  return states.flatMap((state) => Array<string>(Math.ceil(pods[state] * scale)).fill(state)).slice(0, room);
}

export function BeltBody({ belt, ...choice }: Choice & { belt: BeltView }) {
  const condition: Condition =
    belt.notReady > 0 ? { tone: 'bad', text: `${belt.notReady} NotReady` } : { tone: 'ok', text: '' };
  const name = countText(belt.count, 'more node');
  return <Body {...choice} kind="belt" name={name} condition={condition} detail="all Ready" />;
}

/** The folded nodes, spread by the golden angle. */
export function Asteroids({ count, notReady }: Pick<BeltView, 'count' | 'notReady'>) {
  const shown = Math.min(count, asteroidsMax);
  const failing = Math.ceil((notReady * shown) / count);
  const dots = Array.from({ length: shown }, (_, index) => {
    const { x, y } = onOrbit(orbits.nodes + 34 * (((index * 0.7548) % 1) - 0.5), index * 2.39996);
    return `M${x.toFixed(1)} ${y.toFixed(1)}h0`;
  });
  return (
    <>
      <path class="asteroids" d={dots.slice(failing).join('')} />
      <path class="asteroids asteroids-failing" d={dots.slice(0, failing).join('')} />
    </>
  );
}

export function Client({ user, place, rate }: { user: string; place: Place; rate: string }) {
  return (
    <g class="orrery-client" transform={`translate(${place.x} ${place.y})`}>
      <rect x={-5} y={-5} width={10} height={10} rx={2} transform="rotate(45)" />
      <text class="body-name" y={place.y < 0 ? -30 : 25}>
        {shortened(user, 20)}
      </text>
      <text class="body-detail" y={place.y < 0 ? -15 : 40}>
        client · {rate}
      </text>
    </g>
  );
}

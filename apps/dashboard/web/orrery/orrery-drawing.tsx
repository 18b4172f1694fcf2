import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Picture } from '../../src/orrery/picture.ts';
import { Asteroids, BeltBody, type Choice, Client, InstanceBody, NodeBody } from './bodies.tsx';
import { HostStrip } from './hosts.tsx';
import { armOf, curveOf, drawing, onOrbit, orbits, pathOf, placeBodies, tilt } from './layout.ts';
import { type Lane, messagesPerSpark, Sparks } from './sparks.ts';
import { flowNames, rateText, sumOf } from './wording.ts';

interface DrawingProps {
  readonly picture: Picture;
  readonly selected: string | undefined;
  select(id: string | undefined): void;
}

const origin = { x: 0, y: 0, radius: 0 };
const viewBox = `${-drawing.width / 2} ${-drawing.height / 2} ${drawing.width} ${drawing.height}`;
/** The scale on the rim of the instrument. */
const dial = Array.from({ length: 120 }, (_, index) => {
  const angle = (index * Math.PI) / 60;
  const [inner, outer] = [onOrbit(orbits.rim - (index % 10 === 0 ? 14 : 6), angle), onOrbit(orbits.rim, angle)];
  return `M${inner.x.toFixed(1)} ${inner.y.toFixed(1)}L${outer.x.toFixed(1)} ${outer.y.toFixed(1)}`;
}).join('');

/** Storage at the centre, and API servers, services and nodes on their orbits. */
export function OrreryDrawing({ picture, selected, select }: DrawingProps) {
  const places = useMemo(() => placeBodies(picture), [picture]);
  const lanes = useMemo(
    () =>
      picture.flows.flatMap((flow): Lane[] => {
        const curve = curveOf(flow, places);
        return curve ? [{ flow, curve }] : [];
      }),
    [picture, places],
  );
  const carried = [...places].flatMap(([id, place]) =>
    !/^(client|broker)\//.test(id) && Math.hypot(place.x, place.y / tilt) > orbits.api + 1 ? [place] : [],
  );
  const isMoving = !useReducedMotion() && picture.isLive;
  const host = picture.hosts?.find(({ node }) => selected === `host/${node}`);
  const isOnHost = (id: string): boolean =>
    id === `node/${host?.node}` ||
    host?.instances.some(({ unit }) => id.endsWith(`/${unit}`) || unit === id.replace('node/', 'kubelet-')) === true;
  const choice = (id: string): Choice => ({
    id,
    place: places.get(id) ?? origin,
    isSelected: id === selected,
    isElsewhere: host !== undefined && !isOnHost(id),
    select: () => select(id === selected ? undefined : id),
  });
  const rateOf = (id: string): string => {
    const sent = sumOf(picture.flows, ({ from, kind }) => from === id && kind !== 'raft');
    return sent > 0 ? rateText(sent) : '';
  };
  const isDimmed = ({ flow }: Lane): boolean =>
    selected !== undefined && flow.from !== selected && flow.to !== selected;
  return (
    <div class="orrery-stage">
      <div ref={centre} class="orrery-window">
        <div class={`orrery-sky${isMoving ? ' is-moving' : ''}`}>
          <svg viewBox={viewBox} aria-hidden="true">
            <Instrument />
            <path class="arms" d={carried.map(armOf).join('')} />
            {picture.belt && <Asteroids count={picture.belt.count} notReady={picture.belt.notReady} />}
            {lanes.map((lane) => (
              <path
                key={`${lane.flow.from} ${lane.flow.to} ${lane.flow.kind}`}
                class={`lane flow-${lane.flow.kind}${isDimmed(lane) ? ' is-dimmed' : ''}`}
                d={pathOf(lane.curve)}
                stroke-width={Math.min(5, 1.2 + Math.log10(1 + lane.flow.perSecond) * 1.3)}
              />
            ))}
          </svg>
          {isMoving && <SparkLayer lanes={lanes} />}
          {/* biome-ignore lint/a11y/useSemanticElements: a fieldset cannot hold a drawing's coordinates */}
          <svg viewBox={viewBox} role="group" aria-label="Services and nodes">
            {picture.clients.map((user) => (
              <Client key={user} user={user} place={choice(`client/${user}`).place} rate={rateOf(`client/${user}`)} />
            ))}
            {picture.instances.map((one) => (
              <InstanceBody
                key={one.unit}
                {...choice(`instance/${one.unit}`)}
                instance={one}
                rate={rateOf(`instance/${one.unit}`)}
              />
            ))}
            {picture.brokers?.map((one) => (
              <InstanceBody key={one.unit} {...choice(`broker/${one.unit}`)} instance={one} rate="" />
            ))}
            {picture.nodes.map((node) => (
              <NodeBody
                key={node.name}
                {...choice(`node/${node.name}`)}
                node={node}
                rate={rateOf(`node/${node.name}`)}
              />
            ))}
            {picture.belt && <BeltBody {...choice('belt')} belt={picture.belt} />}
          </svg>
        </div>
      </div>
      <HostStrip hosts={picture.hosts ?? []} selected={selected} select={select} />
      <Legend lanes={lanes} isMoving={isMoving} />
    </div>
  );
}

/** A narrow window shows a part of the drawing, at first its middle. */
function centre(window: HTMLElement | null): void {
  window?.scrollTo({ left: (window.scrollWidth - window.clientWidth) / 2 });
}

function Instrument() {
  const orbit = (name: string, radius: number) => (
    <ellipse class={`orbit orbit-${name}`} rx={radius} ry={radius * tilt} />
  );
  return (
    <>
      <defs>
        <radialGradient id="orrery-glow">
          <stop offset="0" class="glow-inner" />
          <stop offset="1" class="glow-outer" />
        </radialGradient>
        <radialGradient id="orrery-shade" cx="0.33" cy="0.28" r="0.85">
          <stop offset="0" stop-color="#fff" stop-opacity="0.5" />
          <stop offset="0.45" stop-color="#fff" stop-opacity="0" />
          <stop offset="1" stop-color="#000" stop-opacity="0.3" />
        </radialGradient>
      </defs>
      {orbit('plate', orbits.rim)}
      <ellipse rx={orbits.services} ry={orbits.services * tilt} fill="url(#orrery-glow)" />
      <path class="dial" d={dial} />
      {orbit('nodes', orbits.nodes)}
      {orbit('services', orbits.services)}
      {orbit('api-band', orbits.api)}
      {orbit('api', orbits.api)}
    </>
  );
}

function SparkLayer({ lanes }: { lanes: readonly Lane[] }) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const sparks = useRef<Sparks | undefined>(undefined);
  useEffect(() => {
    if (canvas.current) sparks.current ??= new Sparks(canvas.current);
    sparks.current?.show(lanes);
  }, [lanes]);
  useEffect(() => () => sparks.current?.stop(), []);
  return <canvas ref={canvas} />;
}

function Legend({ lanes, isMoving }: { lanes: readonly Lane[]; isMoving: boolean }) {
  const flows = lanes.map(({ flow }) => flow);
  const scale = messagesPerSpark(flows);
  return (
    <ul class="orrery-legend" aria-label="Legend">
      {Object.entries(flowNames)
        .filter(([kind]) => flows.some((flow) => flow.kind === kind))
        .map(([kind, name]) => (
          <li key={kind}>
            <i class={`key-line flow-${kind}`} />
            {name}
          </li>
        ))}
      <li>
        <i class="key-dot pod-running" />
        pod
      </li>
      <li>
        <span aria-hidden="true">✦</span>leader
      </li>
      <li>{isMoving ? `one spark is ${scale === 1 ? 'one message' : `${scale} messages`}` : 'wider is busier'}</li>
    </ul>
  );
}

function useReducedMotion(): boolean {
  const query = useMemo(() => matchMedia('(prefers-reduced-motion: reduce)'), []);
  const [isReduced, setReduced] = useState(query.matches);
  useEffect(() => {
    const update = (): void => setReduced(query.matches);
    query.addEventListener('change', update);
    return () => query.removeEventListener('change', update);
  }, [query]);
  return isReduced;
}

import type { Flow, FlowKind } from '../../src/orrery/picture.ts';
import { colorOf, theme } from '../design/index.ts';
import { type Curve, drawing, pointOn } from './layout.ts';

export interface Lane {
  readonly flow: Flow;
  readonly curve: Curve;
}

/** In the units of the drawing. */
const distancePerMs = 0.085;
const frameIntervalMs = 30;
/** On the busiest lane; more would be a line. */
const sparksPerSecondMax = 20;
const tailLength = 14;

/** How many messages one spark stands for: 1, 2, 5, 10, 20, ... */
export function messagesPerSpark(flows: readonly Flow[]): number {
  const needed = Math.max(1, ...flows.map(({ perSecond }) => perSecond / sparksPerSecondMax));
  const decade = 10 ** Math.floor(Math.log10(needed));
  return decade * ([1, 2, 5].find((step) => step * decade >= needed) ?? 10);
}

interface Stream {
  lane: Lane;
  perMs: number;
  /** The share of the next spark that has built up. */
  charge: number;
  /** How far each spark is, from 0 to 1. */
  sparks: number[];
}

/** Sends sparks along lanes at their measured rates. */
export class Sparks {
  private readonly streams = new Map<string, Stream>();
  private frame = 0;
  private drawnAt = 0;

  constructor(private readonly canvas: HTMLCanvasElement) {}

  /** Sparks on a lane that has gone still arrive. */
  show(lanes: readonly Lane[]): void {
    const scale = messagesPerSpark(lanes.map(({ flow }) => flow));
    for (const stream of this.streams.values()) stream.perMs = 0;
    for (const lane of lanes) {
      const { from, to, kind, perSecond } = lane.flow;
      const key = `${from} ${to} ${kind}`;
      const stream = this.streams.get(key) ?? { charge: Math.random(), sparks: [] };
      this.streams.set(key, { ...stream, lane, perMs: perSecond / scale / 1000 });
    }
    this.frame ||= requestAnimationFrame(this.step);
  }

  stop(): void {
    cancelAnimationFrame(this.frame);
    this.frame = 0;
    this.streams.clear();
    this.canvas.getContext('2d')?.reset();
  }

  private readonly step = (now: number): void => {
    this.frame = this.streams.size > 0 ? requestAnimationFrame(this.step) : 0;
    if (now - this.drawnAt < frameIntervalMs) return;
    // A hidden tab gets no frames, and must not get all of its sparks at once afterwards.
    this.advance(Math.min(now - this.drawnAt, 250));
    this.drawnAt = now;
    this.draw();
  };

  private advance(elapsedMs: number): void {
    for (const [key, stream] of this.streams) {
      const travelMs = lengthOf(stream.lane.curve) / distancePerMs;
      stream.sparks = stream.sparks.map((share) => share + elapsedMs / travelMs).filter((share) => share < 1);
      for (stream.charge += stream.perMs * elapsedMs; stream.charge >= 1; stream.charge -= 1) {
        stream.sparks.push(stream.perMs > 0 ? (stream.charge - 1) / stream.perMs / travelMs : 0);
      }
      if (stream.perMs === 0 && stream.sparks.length === 0) this.streams.delete(key);
    }
  }

  private draw(): void {
    const { canvas } = this;
    const context = canvas.getContext('2d');
    if (!context) return;
    const width = Math.round(canvas.clientWidth * devicePixelRatio);
    const height = Math.round(canvas.clientHeight * devicePixelRatio);
    if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
    const scale = Math.min(width / drawing.width, height / drawing.height);
    context.reset();
    context.setTransform(scale, 0, 0, scale, width / 2, height / 2);
    context.lineCap = 'round';
    for (const { lane, sparks } of this.streams.values()) {
      context.strokeStyle = context.fillStyle = flowColor(lane.flow.kind);
      for (const share of sparks) drawSpark(context, lane, share);
    }
  }
}

const colors = new Map<string, string>();

function flowColor(kind: FlowKind): string {
  const key = `${theme.peek()} ${kind}`;
  const color = colors.get(key) ?? colorOf(`--flow-${kind}`);
  colors.set(key, color);
  return color;
}

function lengthOf({ from, to }: Curve): number {
  return Math.hypot(to.x - from.x, to.y - from.y);
}

function drawSpark(context: CanvasRenderingContext2D, { curve, flow }: Lane, share: number): void {
  // Heartbeats never stop, and should not outshine the work.
  const radius = flow.kind === 'raft' ? 1.4 : 2.7;
  const head = pointOn(curve, share);
  const end = pointOn(curve, Math.max(0, share - tailLength / lengthOf(curve)));
  const alpha = Math.min(1, share * 8, (1 - share) * 8);
  context.globalAlpha = alpha * 0.35;
  context.lineWidth = radius;
  context.beginPath();
  context.moveTo(end.x, end.y);
  context.lineTo(head.x, head.y);
  context.stroke();
  context.globalAlpha = alpha;
  context.beginPath();
  context.arc(head.x, head.y, radius, 0, 2 * Math.PI);
  context.fill();
}

import { useLayoutEffect, useRef } from 'preact/hooks';
import { timeText } from '../design/index.ts';
import { objectHref } from '../navigation/index.ts';
import { tokenOf } from '../workloads/live-only.tsx';
import type { ShownLine } from './use-found-lines.ts';

/** In one line. */
const marksMax = 20;
const sourceLengthMax = 44;

interface FoundListProps {
  readonly lines: readonly ShownLine[];
  /** The text to highlight, in any case. */
  readonly marked: string;
  readonly isFollowing: boolean;
  /** The user has scrolled away from the end. */
  leave(): void;
}

export function FoundList({ lines, marked, isFollowing, leave }: FoundListProps) {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (isFollowing) box.current?.scrollTo({ top: box.current.scrollHeight });
  }, [lines.at(-1)?.id, lines[0]?.id, isFollowing]);
  const onScroll = ({ currentTarget: { scrollTop, scrollHeight, clientHeight } }: { currentTarget: HTMLElement }) => {
    if (isFollowing && scrollHeight - scrollTop - clientHeight > 40) leave();
  };
  return (
    <div
      ref={box}
      class="logs-lines card mono"
      role="log"
      aria-label="Matching lines"
      aria-live="off"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls
      tabIndex={0}
      onScroll={onScroll}
    >
      {lines.map((line) => (
        <div key={line.id}>
          <span class="muted" title={line.time}>
            {Date.parse(line.time) > 0 && timeText(Date.parse(line.time))}
          </span>
          <Source line={line} />
          <span class="logs-message">{withMarks(line.message, marked)}</span>
        </div>
      ))}
    </div>
  );
}

function Source({ line: { node, service, namespace = '', pod = '', container } }: { line: ShownLine }) {
  const name = service ?? `${namespace}/${pod}/${container}`;
  const style = { color: `var(${tokenOf(hashOf(service ?? pod))})` };
  const shown = name.length > sourceLengthMax ? `…${name.slice(1 - sourceLengthMax)}` : name;
  if (service !== undefined) return <span style={style}>{shown}</span>;
  return (
    <a
      style={style}
      title={`${name} on ${node}`}
      href={objectHref({ group: '', resource: 'pods', namespace, name: pod })}
    >
      {shown}
    </a>
  );
}

/** A pod keeps its colour from one search to the next. */
function hashOf(name: string): number {
  return [...name].reduce((hash, char) => (hash * 31 + char.charCodeAt(0)) % 1_000_003, 0);
}

function withMarks(message: string, marked: string) {
  const [lower, wanted] = [message.toLowerCase(), marked.toLowerCase()];
  // Where a change of case changes the length, positions do not carry over.
  if (wanted === '' || lower.length !== message.length) return message;
  const parts = [];
  let from = 0;
  for (let at = lower.indexOf(wanted); at >= 0 && parts.length < 2 * marksMax; at = lower.indexOf(wanted, from)) {
    parts.push(message.slice(from, at), <mark>{message.slice(at, at + wanted.length)}</mark>);
    from = at + wanted.length;
  }
  return [...parts, message.slice(from)];
}

import { plain, plainFields, tryParseJson, withoutColors } from '@orrery/runtime';
import type { Paint, Style } from '../../terminal/terminal.ts';

export interface LogLine {
  /** The instance that wrote it, as `orrery status` names it; `orrery` for the launcher. */
  readonly unit: string;
  readonly message: string;
  readonly time?: string;
  readonly level?: string;
  readonly [field: string]: unknown;
}

const styles: Readonly<Record<string, Style>> = { debug: 'dim', info: 'cyan', warn: 'yellow', error: 'red' };

/** Reads a line from the file of `unit`. Text that no logger wrote, such as a crash report, becomes the message. */
export function readLogLine(text: string, unit: string): LogLine {
  const fields = Object(tryParseJson(text));
  return typeof fields.message === 'string' ? { unit, ...fields } : { unit, message: text };
}

/** Whether `name` is the instance (`kubelet-node-1`) or its service (`kubelet`). `node` is that of its host. */
export function isUnitOf(unit: string, name: string, node?: string): boolean {
  return (
    unit === name || (node !== undefined && unit === `${name}-${node}`) || unit.replace(/(-node)?-\d+$/, '') === name
  );
}

/** `05:01:51.123 INFO  kubelet-node-1 pod started pod=default/web`. */
export function logText(line: LogLine, paint: Paint): string {
  const { time = '', level = '', unit, message, service: _service, instance: _instance, ...fields } = line;
  const label = paint(styles[level], plain(String(level)).toUpperCase().padEnd(5));
  const clock = paint('dim', plain(String(time)).slice(11, 23));
  return `${clock} ${label} ${paint('bold', plain(unit))} ${plain(withoutColors(message))} ${plainFields(fields)}`.trim();
}

/** Merges files by time. A line without one stays behind the line before it; a file without any comes last. */
export function inOrder(files: readonly (readonly LogLine[])[]): LogLine[] {
  const timed = files.flatMap((lines) => {
    let time = lines.find((line) => line.time)?.time ?? '9999';
    return lines.map((line) => {
      time = line.time ?? time;
      return { time, line };
    });
  });
  return timed.sort((a, b) => Number(a.time > b.time) - Number(a.time < b.time)).map(({ line }) => line);
}

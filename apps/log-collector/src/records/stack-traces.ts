/** What the lines of a record so far are. `plain`: any line, which Java, JavaScript or .NET frames may follow. `closed`: nothing can follow. */
export type TraceState = 'plain' | 'python' | 'go' | 'closed';

const frame = /^(?:[ \t]+(?:at \S|\.\.\. \d+ |Suppressed: |Caused by: |--- End of |---> )|Caused by: )/;
const goLine =
  /^(?:$|\t|goroutine \d|created by |\[signal |exit status \d|runtime stack:|[\w./-]+(?:\[\.\.\.\])?\(.*\)$)/;

/** The state of a record that starts with `line`. */
export function stateOf(line: string): TraceState {
  if (line.startsWith('Traceback (most recent call last):')) return 'python';
  return line.startsWith('panic: ') || line.startsWith('fatal error: ') ? 'go' : 'plain';
}

/** The state with `line` added, or `undefined` where it starts a new record. */
export function stateAfter(state: TraceState, line: string): TraceState | undefined {
  switch (state) {
    case 'plain':
      return frame.test(line) ? state : undefined;
    case 'python':
      // The first line without indentation names the exception.
      return line[0] === ' ' ? state : 'closed';
    case 'go':
      return goLine.test(line) ? state : undefined;
    case 'closed':
      return undefined;
  }
}

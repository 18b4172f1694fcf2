import type { ComponentChildren } from 'preact';
import type { Problem } from '../../../src/objects/protocol.ts';

export function ProblemNote({ problem, children }: { readonly problem: Problem; children?: ComponentChildren }) {
  const { message, causes = [] } = problem;
  // The API server's message repeats the causes.
  const [summary] = causes.length > 0 ? message.split(/(?<= is invalid):/) : [message];
  return (
    <div class="objects-problem" role="alert">
      <strong>{summary}</strong>
      {causes.map((cause) => (
        <div key={cause.field + cause.message}>
          <code>{cause.field}</code> {cause.message}
        </div>
      ))}
      {problem.reason === 'unavailable' && <div>The change may or may not have been made. Try again.</div>}
      {children}
    </div>
  );
}

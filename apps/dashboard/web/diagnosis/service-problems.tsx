import type { ServiceHealth } from '../../src/orrery/service-health.ts';
import { href } from '../navigation/index.ts';

/** Whether something other than a note is listed. */
export function hasProblems({ problems }: ServiceHealth): boolean {
  return problems.some(({ isNote }) => !isNote);
}

/** Causes, and below them what may follow from them, and notes. */
export function ServiceProblems({ health }: { readonly health: ServiceHealth }) {
  const { problems } = health;
  if (problems.length === 0) return null;
  const failures = problems.filter(({ isNote }) => !isNote);
  const causes = failures.filter(({ isCause }) => isCause);
  const leading = causes.length > 0 ? causes : failures;
  const consequences = failures.filter((problem) => !leading.includes(problem));
  return (
    <section class="stack" aria-label="Services and hosts">
      <h2>Services and hosts</h2>
      <div class={`card diagnosis diagnosis-services ${failures.length > 0 ? 'problem' : ''}`}>
        {leading.map(({ sentence }, index) => (
          <p key={index} class="diagnosis-sentence">
            <strong>{sentence}</strong>
          </p>
        ))}
        {consequences.length > 0 && (
          <details class="diagnosis-text" open={consequences.length <= 3}>
            <summary>Possible consequences ({consequences.length})</summary>
            {consequences.map(({ sentence }, index) => (
              <p key={index}>{sentence}</p>
            ))}
          </details>
        )}
        {problems
          .filter(({ isNote }) => isNote)
          .map(({ sentence }, index) => (
            <p key={index} class="diagnosis-text muted">
              Note: {sentence}
            </p>
          ))}
        <a class="diagnosis-text" href={href(['orrery'])}>
          Show the services
        </a>
      </div>
    </section>
  );
}

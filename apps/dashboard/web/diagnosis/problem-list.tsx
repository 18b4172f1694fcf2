import type { Problem } from '@orrery/diagnosis';
import type { Kind } from '../../src/objects/protocol.ts';
import type { OutputOf, Remote } from '../connection/index.ts';
import { countText, Loaded } from '../design/index.ts';
import { useAtMoment } from '../navigation/use-moment.ts';
import { DiagnosisCard, IdLink } from './diagnosis-card.tsx';
import { hasProblems, ServiceProblems } from './service-problems.tsx';
import { useServiceHealth } from './use-service-health.ts';

/** The problems of services and hosts, and then one entry for each root cause among the objects. Neither waits for the other. */
export function ProblemList({ remote }: { readonly remote: Remote<OutputOf<'diagnosis.problems'>> }) {
  const kinds = useAtMoment('objects.kinds', {}).data;
  const services = useServiceHealth();
  const isWell = services !== undefined && !hasProblems(services);
  return (
    <>
      {services && <ServiceProblems health={services} />}
      <section class="stack" aria-label="Problems">
        <Loaded remote={remote}>
          {({ problems, total, waiting, unreadable }) => (
            <>
              <h2>
                {total === 0 ? 'Problems' : countText(total, 'problem')}
                {services && !isWell && ' in objects'}
              </h2>
              {total === 0 ? (
                <p class={`card diagnosis ${isWell && unreadable.length === 0 ? 'healthy' : ''}`}>
                  {isWell ? 'No problems found' : 'No Kubernetes object shows a problem'}
                  {unreadable.length > 0 && ' in what could be read'}.{!services && ' Checking the services…'}
                </p>
              ) : (
                <ul class="card diagnosis problem diagnosis-list">
                  {problems.map((problem) => (
                    <Entry key={problem.key} problem={problem} kinds={kinds} />
                  ))}
                </ul>
              )}
              {total > problems.length && (
                <p class="muted">These are the {problems.length} that affect the most objects.</p>
              )}
              {waiting.length > 0 && (
                <div class="card diagnosis progressing">
                  <h3>Still in progress</h3>
                  {waiting.map((sentence) => (
                    <p key={sentence}>{sentence}</p>
                  ))}
                </div>
              )}
              {unreadable.length > 0 && (
                <details class="muted">
                  <summary>
                    {countText(unreadable.length, 'kind')} could not be read, so problems and causes may be missing.
                  </summary>
                  {unreadable.join(', ')}
                </details>
              )}
            </>
          )}
        </Loaded>
        {services?.unchecked && <p class="muted">{services.unchecked}</p>}
      </section>
    </>
  );
}

function Entry({ problem, kinds }: { readonly problem: Problem; readonly kinds: readonly Kind[] | undefined }) {
  const { diagnosis, affected, counts } = problem;
  const count = Object.values(counts).reduce((sum, each) => sum + each, 0);
  const extent = [diagnosis.object.namespace, count > 1 && `affects ${countText(count, 'object')}`];
  return (
    <li>
      <div class="diagnosis-subject">
        <IdLink id={diagnosis.object} kinds={kinds} />
        <span class="muted">{extent.filter(Boolean).join(' · ')}</span>
      </div>
      <DiagnosisCard diagnosis={diagnosis} kinds={kinds}>
        {count > 1 && (
          <>
            <dt class="eyebrow">Affected</dt>
            <dd class="row">
              {affected.map((id, index) => (
                <IdLink key={index} id={id} kinds={kinds} />
              ))}
              {count > affected.length && <span>and {count - affected.length} more</span>}
            </dd>
          </>
        )}
      </DiagnosisCard>
    </li>
  );
}

import type { ComponentChildren } from 'preact';
import { isRecording } from '../connection/index.ts';
import { Empty } from '../design/index.ts';
import { moment, setMoment } from '../navigation/index.ts';
import './workloads.css';

/** For what comes from kubelets and is not in the log. */
export function LiveOnly({ subject, children }: { subject: string; children: ComponentChildren }) {
  if (moment.value === 'live') return <>{children}</>;
  return (
    <Empty title={`${subject} live only`}>
      <div class="stack">
        <p>The recording has objects, but nothing from inside containers.</p>
        {!isRecording.value && (
          <p>
            <button type="button" class="button" onClick={() => setMoment('live')}>
              Return to the present
            </button>
          </p>
        )}
      </div>
    </Empty>
  );
}

const palette = ['--info', '--ok', '--violet', '--accent', '--bad', '--warn'];

/** The colour token of the nth pod or container. */
export function tokenOf(index: number): string {
  return palette[index % palette.length] ?? '--info';
}

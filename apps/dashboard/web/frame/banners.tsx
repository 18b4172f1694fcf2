import { computed } from '@preact/signals';
import { apiProblem, isPaused, status } from '../connection/index.ts';
import { isDisconnected } from '../connection/live.ts';
import { session } from '../connection/session.ts';
import { Icon, sentence } from '../design/index.ts';

const historyProblem = computed(() => status.value?.historyProblem);

export function Banners() {
  if (isDisconnected.value)
    return <Banner title="The dashboard is unreachable." detail="What you see may be out of date. Reconnecting…" />;
  return (
    <>
      {session.value?.problem && (
        <Banner title={session.value.problem.message} detail={`You are still signed in as ${status.peek()?.user}.`} />
      )}
      {isPaused.value && (
        <Banner
          title="The cluster's clock is paused."
          detail="Rollouts and deletions wait until it is advanced or resumed."
        />
      )}
      {apiProblem.value && (
        <Banner title="The API server is unreachable." detail="Live objects may be out of date. Retrying…" />
      )}
      {historyProblem.value && <Banner title={`${sentence(historyProblem.value)}.`} detail="Retrying…" />}
    </>
  );
}

function Banner({ title, detail }: { readonly title: string; readonly detail: string }) {
  return (
    <div class="banner" role="alert">
      <Icon name="warning" />
      <span>
        <strong>{title}</strong> {detail}
      </span>
    </div>
  );
}

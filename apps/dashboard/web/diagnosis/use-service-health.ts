import { useEffect, useState } from 'preact/hooks';
import type { ServiceHealth } from '../../src/orrery/service-health.ts';
import { hasBus, isRecording, useFeed } from '../connection/index.ts';
import { isDisconnected } from '../connection/live.ts';
import { moment } from '../navigation/index.ts';

/** Longer than the server waits for the launcher and then for the instances. */
const silenceMaxMs = 20_000;

/** `undefined` until the first result. */
export function useServiceHealth(): ServiceHealth | undefined {
  const isLive = moment.value === 'live' && !isRecording.value;
  const isChecked = isLive && hasBus.value;
  const { data, problem } = useFeed('orrery.health', isChecked ? {} : undefined);
  const [isSilent, setSilent] = useState(false);
  useEffect(() => {
    setSilent(false);
    const timer = setTimeout(() => setSilent(true), silenceMaxMs);
    return () => clearTimeout(timer);
  }, [data, isChecked]);
  if (!isChecked) {
    const reason = isLive ? 'only administrators of a running cluster see them' : 'their health is not recorded';
    return { problems: [], unchecked: `Orrery's services were not checked: ${reason}.` };
  }
  if (!problem && !isSilent && !isDisconnected.value) return data;
  const sentence = `Services and hosts are not being checked: ${problem?.message ?? 'the dashboard does not respond; try orrery status.'}`;
  return { problems: [{ reason: 'DashboardUnresponsive', sentence, isCause: true, isNote: false }] };
}

import { computed, signal } from '@preact/signals';
import type { Status } from '../../src/status/status-endpoints.ts';
import { subscribe } from './live.ts';

/** Set before any view is shown. It changes several times a second: prefer the signals below. */
export const status = signal<Status | undefined>(undefined);
subscribe('status', {}, { onMessage: (message) => (status.value = message) });

export const isAdmin = computed(() => status.value?.isAdmin ?? false);
export const isRecording = computed(() => status.value?.isRecording ?? false);
export const isPaused = computed(() => status.value?.isPaused ?? false);
export const apiProblem = computed(() => status.value?.apiProblem);
export const hasBus = computed(() => status.value?.hasBus ?? false);
export const hasHistory = computed(() => status.value?.span !== undefined);
/** The newest recorded revision. */
export const lastRevision = computed(() => status.value?.span?.last.revision);

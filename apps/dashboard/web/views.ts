import { hasBus, hasHistory } from './connection/index.ts';
import { lazy } from './design/index.ts';
import type { View } from './frame/frame.tsx';

/** In the order of the navigation. `/` opens the first that is offered. */
export const views: readonly View[] = [
  {
    name: 'application',
    title: 'Application',
    keys: 'g a',
    isOffered: () => true,
    Component: lazy(async () => (await import('./application/application-view.tsx')).ApplicationView),
  },
  {
    name: 'orrery',
    title: 'Orrery',
    keys: 'g s',
    isOffered: () => hasBus.value || hasHistory.value,
    Component: lazy(async () => (await import('./orrery/orrery-view.tsx')).OrreryView),
  },
  {
    name: 'objects',
    title: 'Objects',
    keys: 'g o',
    isOffered: () => true,
    Component: lazy(async () => (await import('./objects/objects-view.tsx')).ObjectsView),
  },
  {
    name: 'logs',
    title: 'Logs',
    keys: 'g l',
    isOffered: () => hasBus.value,
    Component: lazy(async () => (await import('./logs/logs-view.tsx')).LogsView),
  },
  {
    name: 'timeline',
    title: 'Timeline',
    keys: 'g t',
    isOffered: () => hasHistory.value,
    Component: lazy(async () => (await import('./timeline/timeline-view.tsx')).TimelineView),
  },
  {
    name: 'changes',
    title: 'Changes',
    keys: 'g c',
    query: { by: 'users' },
    isOffered: () => hasHistory.value,
    Component: lazy(async () => (await import('./history/changes-view.tsx')).ChangesView),
  },
  {
    name: 'diff',
    title: 'Diff',
    keys: 'g d',
    isOffered: () => hasHistory.value,
    Component: lazy(async () => (await import('./history/diff-view.tsx')).DiffView),
  },
  {
    name: 'why',
    title: 'Why',
    keys: 'g w',
    isOffered: () => hasHistory.value,
    Component: lazy(async () => (await import('./history/why-view.tsx')).WhyView),
  },
  {
    name: 'experiments',
    title: 'Experiments',
    keys: 'g e',
    isOffered: () => hasBus.value || hasHistory.value,
    Component: lazy(async () => (await import('./experiments/experiments-view.tsx')).ExperimentsView),
  },
];

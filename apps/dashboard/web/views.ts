import { hasBus, hasHistory } from './connection/index.ts';
import { lazy } from './design/index.ts';
import type { View } from './frame/frame.tsx';

/** In the order of the navigation. `/` opens the first that is offered. */
export const views: readonly View[] = [
  {
    name: 'orrery',
    title: 'Orrery',
    keys: 'g s',
    isOffered: () => hasBus.value,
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
    name: 'experiments',
    title: 'Experiments',
    keys: 'g e',
    isOffered: () => hasBus.value || hasHistory.value,
    Component: lazy(async () => (await import('./experiments/experiments-view.tsx')).ExperimentsView),
  },
];

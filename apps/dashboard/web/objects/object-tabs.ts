import type { ObjectRef } from '@orrery/history';
import type { ComponentType } from 'preact';
import type { ObjectState, ShownObject } from '../../src/objects/protocol.ts';
import { hasHistory } from '../connection/index.ts';
import { lazy } from '../design/index.ts';
import { workloadTabs } from '../workloads/workload-tabs.ts';
import { EventsTab } from './tabs/events-tab.tsx';
import { OverviewTab } from './tabs/overview-tab.tsx';
import { OwnersTab } from './tabs/owners-tab.tsx';
import { VersionsTab } from './tabs/versions-tab.tsx';
import { YamlTab } from './tabs/yaml-tab.tsx';

export interface TabProps {
  readonly target: ObjectRef;
  /** At the moment, with Secret values masked. Its last state if `state.deleted` is set. */
  readonly object: ShownObject;
  readonly state: ObjectState;
}

export interface ObjectTab {
  /** `?tab=NAME` in the address. */
  readonly name: string;
  readonly title: string;
  /** Default: always. */
  isOffered?(props: TabProps): boolean;
  /** A child of the page's column: `flex: 1; min-height: 0` fills it. */
  readonly Component: ComponentType<TabProps>;
}

/** In the order in which they are shown. The digits 1 to 9 select them. */
export const objectTabs: readonly ObjectTab[] = [
  { name: 'overview', title: 'Overview', Component: OverviewTab },
  { name: 'yaml', title: 'YAML', Component: YamlTab },
  { name: 'owners', title: 'Owner tree', isOffered: ({ state }) => !state.deleted, Component: OwnersTab },
  { name: 'events', title: 'Events', isOffered: ({ state }) => state.kind.id !== 'events', Component: EventsTab },
  { name: 'versions', title: 'Versions', isOffered: () => hasHistory.value, Component: VersionsTab },
  {
    name: 'why',
    title: 'Why',
    isOffered: () => hasHistory.value,
    Component: lazy<TabProps>(async () => (await import('../history/why-view.tsx')).Why),
  },
  ...workloadTabs,
];

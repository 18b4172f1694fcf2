import { lazy } from '../design/index.ts';
import type { ObjectTab, TabProps } from '../objects/object-tabs.ts';

const withPods = [
  ...['pods', 'replicationcontrollers', 'services'].map((resource) => `/${resource}`),
  ...['deployments', 'replicasets', 'statefulsets', 'daemonsets'].map((resource) => `apps/${resource}`),
  'batch/jobs',
];

function isOneOf(resources: readonly string[]): (props: TabProps) => boolean {
  return ({ target, state }) => !state.deleted && resources.includes(`${target.group}/${target.resource}`);
}

export const workloadTabs: readonly ObjectTab[] = [
  {
    name: 'logs',
    title: 'Logs',
    isOffered: isOneOf(withPods),
    Component: lazy<TabProps>(async () => (await import('./logs-tab.tsx')).LogsTab),
  },
  {
    name: 'shell',
    title: 'Shell',
    isOffered: isOneOf(withPods),
    Component: lazy<TabProps>(async () => (await import('./shell-tab.tsx')).ShellTab),
  },
  {
    name: 'usage',
    title: 'CPU and memory',
    isOffered: isOneOf([...withPods, '/nodes']),
    Component: lazy<TabProps>(async () => (await import('./usage-tab.tsx')).UsageTab),
  },
];

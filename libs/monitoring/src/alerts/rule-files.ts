import { serviceLabel } from '../target-labels.ts';
import type { Alert, ExampleSeries } from './alert.ts';
import { busAlerts } from './bus-alerts.ts';
import { controlPlaneAlerts } from './control-plane-alerts.ts';
import { nodeAlerts } from './node-alerts.ts';
import { storageAlerts } from './storage-alerts.ts';

const groups = {
  'orrery-control-plane': controlPlaneAlerts,
  'orrery-bus': busAlerts,
  'orrery-storage': storageAlerts,
  'orrery-nodes': nodeAlerts,
};

export const alerts: readonly Alert[] = Object.values(groups).flat();

/** A Prometheus rule file, and the `spec` of a PrometheusRule. */
export function ruleGroups(): object {
  const ruleOf = ({ name, expr, for: pending, severity, summary, description }: Alert) => ({
    alert: name,
    expr,
    for: pending,
    labels: { severity },
    annotations: { summary, description },
  });
  return { groups: Object.entries(groups).map(([name, rules]) => ({ name, rules: rules.map(ruleOf) })) };
}

/** A file for `promtool test rules`. */
export function ruleTests(ruleFile: string): object {
  return { rule_files: [ruleFile], evaluation_interval: '1m', tests: alerts.map(testOf) };
}

/** Three clusters in one Prometheus: the alert fires for the bad one, not for the good one, and not for bad series that are not Orrery's. */
function testOf({ name, severity, summary, description, examples, firesWith }: Alert): object {
  const input = examples.flatMap((series) => {
    const { [serviceLabel]: _, ...foreign } = series.labels;
    return [
      inputOf(series, { ...series.labels, cluster: 'bad' }, series.bad),
      inputOf(series, { ...series.labels, cluster: 'good' }, series.good),
      inputOf(series, { ...foreign, cluster: 'foreign' }, series.bad),
    ];
  });
  const labels: Record<string, string> = { ...firesWith, cluster: 'bad', severity };
  const expanded = (text: string) => text.replace(/\{\{ \$labels\.(\w+) \}\}/g, (_, label) => labels[label] ?? '?');
  const expected = {
    exp_labels: labels,
    exp_annotations: { summary: expanded(summary), description: expanded(description) },
  };
  return {
    name,
    interval: '1m',
    input_series: input,
    alert_rule_test: [{ eval_time: '20m', alertname: name, exp_alerts: [expected] }],
  };
}

function inputOf({ metric }: ExampleSeries, labels: ExampleSeries['labels'], values: string): object {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${value}"`);
  return { series: `${metric}{${pairs.join(', ')}}`, values };
}

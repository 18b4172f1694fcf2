import { boardFiles, ruleGroups } from '@orrery/monitoring';

const labels = { 'app.kubernetes.io/part-of': 'orrery' };

/** What `orrery monitoring` writes, for the Prometheus operator and Grafana's dashboard sidecar. One copy serves all clusters. */
export function rulesAndBoards(): object[] {
  const boards = Object.entries(boardFiles()).map(([file, json]) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: file.replace('.json', '-board'), labels: { ...labels, grafana_dashboard: '1' } },
    data: { [file]: json },
  }));
  const rules = {
    apiVersion: 'monitoring.coreos.com/v1',
    kind: 'PrometheusRule',
    metadata: { name: 'orrery', labels },
  };
  return [{ ...rules, spec: ruleGroups() }, ...boards];
}

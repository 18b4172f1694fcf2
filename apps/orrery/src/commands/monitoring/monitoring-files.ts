import { join } from 'node:path';
import { boardFiles, ruleGroups, ruleTests } from '@orrery/monitoring';
import { stringify } from 'yaml';

/** The first line of each YAML file. */
export const notice = '# Written by `orrery monitoring`, whose next run replaces it.\n';

export interface MonitoringSetup {
  /** Absolute. */
  readonly folder: string;
  /** The value of the label `cluster`. */
  readonly cluster: string;
  readonly scrapePort: number;
  readonly prometheusPort: number;
  readonly intervalSeconds: number;
}

/** By path below the folder: all but the token. */
export function monitoringFiles(setup: MonitoringSetup): Record<string, string> {
  const boards = Object.entries(boardFiles()).map(([name, text]) => [`grafana/boards/${name}`, text]);
  return {
    'prometheus.yml': yamlOf(prometheusConfiguration(setup)),
    'rules.yml': yamlOf(ruleGroups()),
    'rules.test.yml': yamlOf(ruleTests('rules.yml')),
    'grafana/provisioning/datasources/orrery.yml': yamlOf(dataSources(setup)),
    'grafana/provisioning/dashboards/orrery.yml': yamlOf(boardProviders(setup)),
    ...Object.fromEntries(boards),
  };
}

/** Prometheus resolves paths against the directory of this file. */
function prometheusConfiguration({ cluster, scrapePort, intervalSeconds }: MonitoringSetup): object {
  const interval = `${intervalSeconds}s`;
  // The HTTP service discovery of Prometheus 2.42 has no default for `type`.
  const authorization = { type: 'Bearer', credentials_file: 'token' };
  return {
    global: { scrape_interval: interval, evaluation_interval: interval },
    rule_files: ['rules.yml'],
    scrape_configs: [
      {
        job_name: `orrery-${cluster}`,
        // Kubelets stamp usage with the cluster's time, and Prometheus drops samples that are far from its own.
        honor_timestamps: false,
        authorization,
        http_sd_configs: [{ url: `http://127.0.0.1:${scrapePort}/targets`, refresh_interval: interval, authorization }],
        relabel_configs: [{ target_label: 'cluster', replacement: cluster }],
      },
    ],
  };
}

function dataSources({ prometheusPort, intervalSeconds }: MonitoringSetup): object {
  const url = `http://127.0.0.1:${prometheusPort}`;
  const jsonData = { timeInterval: `${intervalSeconds}s` };
  return {
    apiVersion: 1,
    datasources: [{ name: 'Orrery', uid: 'orrery', type: 'prometheus', access: 'proxy', url, jsonData }],
  };
}

function boardProviders({ folder }: MonitoringSetup): object {
  // Grafana reads `$NAME` as an environment variable, and `$$` as a dollar sign.
  const path = join(folder, 'grafana', 'boards').split('$').join('$$');
  return { apiVersion: 1, providers: [{ name: 'orrery', folder: 'Orrery', type: 'file', options: { path } }] };
}

/** As YAML 1.1, which Go reads: a cluster may be called `no`. */
function yamlOf(value: object): string {
  return notice + stringify(value, { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 });
}

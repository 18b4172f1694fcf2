import { seriesMax } from '@orrery/service';
import { code, table } from './markdown-table.ts';
import { everyService } from './optional-metrics.ts';
import type { ServedMetric } from './served-metrics.ts';

const severalServices = 'Several services';
const withRealContainers = 'This service runs only with real containers.';

const introductions: Readonly<Record<string, string>> = {
  [everyService]:
    'Services that share a process report the same `process_*` and `nodejs_*` values, so do not sum them. The launcher has those too, and `kubernetes_build_info`.',
  [`${severalServices}, \`/metrics/slis\``]:
    'This path is on their HTTPS ports, and `orrery monitoring` does not scrape it.',
  dns: withRealContainers,
  'kube-proxy': withRealContainers,
  'metrics-server': withRealContainers,
  'pod-network': withRealContainers,
  launcher:
    'Test clusters and deployments have no launcher. A deployment has the backlog of events in the `jetstream_consumer_` metrics of [NATS](#nats).',
  nats: "These exist only with a NATS server that Orrery runs. FIELD is each numeric field of the server's `/varz`, such as `connections`.",
};

export function metricReference(metrics: readonly ServedMetric[]): string {
  const families = [...Map.groupBy(metrics, ({ path, name }) => `${name} ${path}`)]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([, sources]) => sources as Sources);
  const sections = [...Map.groupBy(families, headingOf)].sort(([one], [other]) => (one < other ? -1 : 1));
  return `# Metrics

Generated from the services' metric registries.

[\`orrery monitoring\`](../guides/observability.md#monitoring) scrapes these from \`/metrics\`, unless a heading names another path. A series with labels appears with its first use, and a histogram has the series \`_bucket\`, \`_sum\` and \`_count\`. A metric keeps at most ${seriesMax.toLocaleString('en')} label sets and does not count further ones, unless its values are read anew for each scrape.

${sections.map(([heading, own]) => section(heading, own)).join('\n\n')}
`;
}

/** One family, as each of its services has it. */
type Sources = [ServedMetric, ...ServedMetric[]];

function headingOf([{ service, path }, ...others]: Sources): string {
  const owner = others.length > 0 ? severalServices : service;
  return path === '/metrics' ? owner : `${owner}, ${code(path)}`;
}

function section(heading: string, families: readonly Sources[]): string {
  const isShared = heading.startsWith(severalServices);
  const rows = families.map((sources) => {
    const [{ name, type, labels = [], help, when = '' }] = sources;
    return [code(name), type, code(...labels), help, isShared ? servicesOf(sources) : when];
  });
  const head = ['name', 'type', 'labels', 'help', isShared ? 'services' : 'exists only'];
  const columns = rows.some((row) => row.at(-1)) ? head.length : -1;
  const body = table(
    head.slice(0, columns),
    rows.map((row) => row.slice(0, columns)),
  );
  return [`## ${heading}`, introductions[heading], body].filter(Boolean).join('\n\n');
}

function servicesOf(sources: Sources): string {
  return [...Map.groupBy(sources, ({ when }) => when)]
    .map(([when, same]) =>
      [
        same
          .map(({ service }) => service)
          .sort()
          .join(', '),
        when,
      ]
        .filter(Boolean)
        .join(' '),
    )
    .join('; ');
}

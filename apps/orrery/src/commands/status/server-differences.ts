import { type SpecField, specFields } from '@orrery/cluster/basics';
import type { HostReport } from '../../channels/hosts/host-survey.ts';
import { buildText } from '../../host/own-build.ts';

export interface ComparedServer {
  readonly node: string;
  readonly report: Pick<HostReport, 'build' | 'kubernetesVersion' | 'fieldDigests'>;
}

export interface Difference {
  readonly node: string;
  readonly sentence: string;
}

/** Where a request's result depends on which server gets it, or on which one leads. */
const subjects: Readonly<Record<string, readonly SpecField[]>> = {
  'encryption keys': ['encryptionProviderConfig'],
  authentication: ['authenticationConfig', 'tokenAuthFile'],
  authorization: ['authorizationConfig', 'authorizationPolicyFile'],
  admission: ['enableAdmissionPlugins', 'disableAdmissionPlugins', 'admissionControlConfigFile'],
  APIs: ['featureGates', 'runtimeConfig'],
  services: ['userServices', 'without', 'controllers', 'schedulerConfig', 'schedulerPlugins'],
  network: ['podTraffic', 'proxyMode', 'loadBalancerCidr'],
};
const specCure = 'orrery upgrade --all-hosts --config FILE gives all servers one specification';

/** What each server has that most others have not. In a tie the first server counts as right. */
export function serverDifferences(servers: readonly ComparedServer[]): Difference[] {
  const versions = [
    ...outliers(servers, ({ build }) => buildText(build)).map((one) => versionOf('Orrery', one, '')),
    ...outliers(servers, (report) => report.kubernetesVersion).map((one) =>
      versionOf('Kubernetes', one, ' --kubernetes-version'),
    ),
  ];
  // Releases have other defaults, so equal behaviour has other specifications.
  if (new Set(servers.map(({ report }) => report.build.version)).size > 1) return versions;
  const settings = Object.entries(subjects).flatMap(([subject, fields]) =>
    fields.flatMap((field) =>
      outliers(servers, ({ fieldDigests }) => fieldDigests?.[field]).map(({ node, others }) => ({
        node,
        sentence: `The server ${node} differs from ${others} in its ${subject} (--${specFields[field].flag}); ${specCure}.`,
      })),
    ),
  );
  return [...versions, ...settings];
}

type Outlier = ReturnType<typeof outliers>[number];

function versionOf(product: string, { node, value, usual, others }: Outlier, flag: string): Difference {
  const sentence = `The server ${node} runs ${product} ${value}, unlike ${others} with ${usual}; orrery upgrade${flag} brings each to the later one.`;
  return { node, sentence };
}

function outliers(servers: readonly ComparedServer[], read: (report: ComparedServer['report']) => string | undefined) {
  const known = servers.flatMap(({ node, report }) => {
    const value = read(report);
    return value === undefined ? [] : [{ node, value }];
  });
  const [most = []] = [...Map.groupBy(known, ({ value }) => value).values()].sort((a, b) => b.length - a.length);
  const [usual, others] = [most[0]?.value, most.map(({ node }) => node).join(' and ')];
  return known.filter(({ value }) => value !== usual).map((one) => ({ ...one, usual, others }));
}

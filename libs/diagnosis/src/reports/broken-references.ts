import {
  type ApiObject,
  containerPortsOf,
  Ingress,
  type LabelMatcher,
  labelSelectorMatcher,
  labelSetMatcher,
  NetworkPolicy,
  Pod,
  PodDisruptionBudget,
  Service,
} from '@orrery/api/objects';
import { RootCauses } from '../engine/root-causes.ts';
import { type Finding, note, type Rule } from '../engine/rule.ts';
import { wrongTargetPort } from '../rules/network/target-ports.ts';
import { podTemplateOf, selectedWorkloads, workloadKinds } from '../rules/relations/selected-pods.ts';
import { listText } from '../text/words.ts';
import { ClusterView } from '../view/cluster-view.ts';

const rules: readonly Rule[] = [
  { kind: Service, check: serviceNotes },
  { kind: Ingress, check: backendNotes },
  {
    kind: NetworkPolicy,
    check: (policy: NetworkPolicy, view) =>
      unmatched(policy, labelSelectorMatcher(policy.spec.podSelector ?? {}), view),
  },
  {
    kind: PodDisruptionBudget,
    check: (budget: PodDisruptionBudget, view) =>
      unmatched(budget, labelSelectorMatcher(budget.spec.selector ?? {}), view),
  },
  ...[Pod, ...workloadKinds].map((kind) => ({ kind, check: probeNotes })),
];

/** For each of these manifests, which all name their namespace: the ports and selectors that lead to nothing among them. */
export function brokenReferences(manifests: readonly ApiObject[]): string[][] {
  const causes = new RootCauses(new ClusterView({ objects: manifests, nowMs: 0 }), rules);
  return manifests.map((object) => causes.of(object).flatMap(({ finding }) => (finding.isNote ? finding.text : [])));
}

function serviceNotes(service: Service, view: ClusterView): Finding[] {
  const { selector = {}, ports = [], type } = service.spec;
  if (type === 'ExternalName' || Object.keys(selector).length === 0) return [];
  // Controllers add these to the pods of a template.
  const fixed = Object.entries(selector).filter(
    ([key]) => !/^((statefulset|apps|batch)\.kubernetes\.io\/|job-name$)/.test(key),
  );
  const matcher = labelSetMatcher(Object.fromEntries(fixed));
  const pods = selectedWorkloads(view, service.metadata.namespace, matcher).map((one) => podTemplateOf(one) as Pod);
  // A test pod often has the chart's labels, and no ports.
  pods.sort((one, other) => containerPortsOf(other).length - containerPortsOf(one).length);
  const wrong = ports.flatMap((port) => wrongTargetPort(service, port, pods) ?? []);
  return [...unmatched(service, matcher, view), ...wrong.map(({ reason, text }) => note(reason, `it ${text}`))];
}

/** Manifests without any workload are taken to be a part of an application. */
function unmatched({ metadata: { namespace } }: ApiObject, selector: LabelMatcher, view: ClusterView): Finding[] {
  const count = (matcher: LabelMatcher) => selectedWorkloads(view, namespace, matcher).length;
  if (count(selector) > 0 || count(labelSetMatcher({})) === 0) return [];
  return [note('NoPods', `its selector ${selector} matches no pod of these manifests`)];
}

function backendNotes({ metadata, spec }: Ingress, view: ClusterView): Finding[] {
  const paths = (spec.rules ?? []).flatMap(({ http }) => http?.paths ?? []);
  return [spec.defaultBackend, ...paths.map(({ backend }) => backend)].flatMap((backend) => {
    if (!backend?.service || view.list(Service, metadata.namespace).length === 0) return [];
    const { name, port } = backend.service;
    const service = view.get(Service, metadata.namespace, name);
    if (!service) return note('NoService', `its backend Service ${name} is not among these manifests`);
    const wanted = port?.name || port?.number;
    const { ports = [], type } = service.spec;
    if (type === 'ExternalName' || ports.some((one) => one.name === wanted || one.port === wanted)) return [];
    return note('NoPort', `its backend Service ${name} has no port ${wanted}`);
  });
}

/** A name must be the container's own. A number may be that of any container, or an undeclared one. */
function probeNotes(object: ApiObject): Finding[] {
  const pod = podTemplateOf(object) as Pod;
  const declared = containerPortsOf(pod).map(({ containerPort }) => containerPort);
  return [...(pod.spec.initContainers ?? []), ...pod.spec.containers].flatMap((container) => {
    const {
      name,
      ports = [],
      startupProbe,
      livenessProbe,
      readinessProbe,
      lifecycle: { postStart, preStop } = {},
    } = container;
    return Object.entries({ startupProbe, livenessProbe, readinessProbe, postStart, preStop }).flatMap(
      ([field, action]) => {
        const port = (action?.httpGet ?? action?.tcpSocket ?? (action && 'grpc' in action ? action.grpc : undefined))
          ?.port;
        const start = `the ${field} of container ${name} uses port ${port}`;
        if (typeof port === 'string')
          return ports.some((one) => one.name === port)
            ? []
            : note('NoPort', `${start}, but the container has no port of that name`);
        if (port === undefined || ports.length === 0 || declared.includes(port)) return [];
        return note('NoPort', `${start}, but the pod declares only ${listText(declared.map(String))}`);
      },
    );
  });
}

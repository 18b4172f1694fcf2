import { findingsOfEach } from '../../errors/findings.ts';
import type { NodeSelectorTerm } from '../../generated/kinds.ts';
import { labelValueErrors } from '../../selectors/label-format.ts';

const deprecatedNodeLabels: Readonly<Record<string, string>> = {
  'beta.kubernetes.io/arch': 'deprecated since v1.14; use "kubernetes.io/arch" instead',
  'beta.kubernetes.io/os': 'deprecated since v1.14; use "kubernetes.io/os" instead',
  'failure-domain.beta.kubernetes.io/region': 'deprecated since v1.17; use "topology.kubernetes.io/region" instead',
  'failure-domain.beta.kubernetes.io/zone': 'deprecated since v1.17; use "topology.kubernetes.io/zone" instead',
  'beta.kubernetes.io/instance-type': 'deprecated since v1.17; use "node.kubernetes.io/instance-type" instead',
  'app.kubernetes.io/created-by': 'deprecated since v1.9',
  'scheduler.alpha.kubernetes.io/preferAvoidPods': 'deprecated since v1.22; use Taints and Tolerations instead',
  'node-role.kubernetes.io/master': 'use "node-role.kubernetes.io/control-plane" instead',
};

/** `head` precedes the text of a deprecated label. */
export function nodeLabelWarnings(label: string, head: string): string[] {
  return Object.hasOwn(deprecatedNodeLabels, label) ? [`${head}${deprecatedNodeLabels[label]}`] : [];
}

/** Only preferred terms can have invalid values: validation rejects them in required ones. */
export function nodeSelectorTermWarnings({ matchExpressions = [] }: NodeSelectorTerm, path: string): string[] {
  return findingsOfEach(matchExpressions, ({ key, values = [] }, i) => {
    const at = `${path}.matchExpressions[${i}]`;
    return [
      ...nodeLabelWarnings(key, `${at}.key: ${key} is `),
      ...findingsOfEach(values, (value, j) =>
        labelValueErrors(value).map((text) => `${at}.values[${j}]: ${value} is invalid, ${text}`),
      ),
    ];
  });
}

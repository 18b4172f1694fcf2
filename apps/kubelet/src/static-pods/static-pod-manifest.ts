import { createHash } from 'node:crypto';
import {
  applyDefaults,
  checkShape,
  fieldErrorsText,
  isRecord,
  Pod,
  ResourceTable,
  referencedResource,
  strategyOf,
} from '@orrery/api';
import { readYaml } from '@orrery/api/yaml';
import { canonicalJson } from '../pod-lifecycle/canonical-json.ts';

/** The pod that a file describes, with the API server's defaults and checks. Its uid is a hash: other contents are another pod. Throws where it is none. */
export function staticPodOf(manifest: Uint8Array | string, nodeName: string, now: string): Pod {
  const { value } = readYaml(manifest);
  if (!isRecord(value) || value.apiVersion !== 'v1' || value.kind !== 'Pod')
    throw new Error('this is no Pod of apiVersion v1');
  const uid = createHash('sha256')
    .update(canonicalJson([nodeName, value]))
    .digest('hex')
    .slice(0, 32);
  const info = ResourceTable.builtIn().mustFind(Pod);
  const { pruned, typeErrors } = checkShape(info.typeName, value);
  if (typeErrors.length > 0) throw new Error(typeErrors[0]);
  const pod = pruned as Pod;
  const { name, namespace = 'default', labels, annotations } = pod.metadata ?? {};
  if (!name) throw new Error('metadata.name is required');
  const origin = {
    'kubernetes.io/config.hash': uid,
    'kubernetes.io/config.seen': now,
    'kubernetes.io/config.source': 'file',
  };
  pod.metadata = {
    name: `${name}-${nodeName}`,
    namespace,
    labels,
    annotations: { ...annotations, ...origin },
    uid,
    resourceVersion: '',
    creationTimestamp: now,
  };
  pod.spec = {
    ...pod.spec,
    nodeName,
    tolerations: [...(pod.spec?.tolerations ?? []), { operator: 'Exists', effect: 'NoExecute' }],
  };
  applyDefaults(info, pod);
  strategyOf(info).prepareForCreate(pod, { now, namespace, newUid: () => uid, nameSuffix: () => '' });
  const findings = strategyOf(info).validate(pod);
  if (findings.length > 0) throw new Error(`invalid pod: ${fieldErrorsText(findings)}`);
  const referenced = referencedResource(pod);
  if (referenced) throw new Error(`static pods may not reference ${referenced}`);
  return pod;
}

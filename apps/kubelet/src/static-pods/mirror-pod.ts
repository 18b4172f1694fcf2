import type { Draft, Node, Pod } from '@orrery/api/objects';

const mirrorAnnotation = 'kubernetes.io/config.mirror';

/** The uid of the static pod that this object shows; undefined for an ordinary pod. */
export function mirroredUid(pod: Pod | undefined): string | undefined {
  return pod?.metadata.annotations?.[mirrorAnnotation];
}

/** The object that shows a static pod in the API. */
export function mirrorPod(
  { metadata: { name, namespace, labels, annotations, uid }, spec }: Pod,
  node: Node,
): Draft<Pod> {
  const owner = { apiVersion: 'v1', kind: 'Node', name: node.metadata.name, uid: node.metadata.uid, controller: true };
  return {
    metadata: {
      name,
      namespace,
      labels,
      annotations: { ...annotations, [mirrorAnnotation]: uid },
      ownerReferences: [owner],
    },
    spec,
  };
}

export const ttlAnnotation = 'node.alpha.kubernetes.io/ttl';

/** Cluster sizes for which kubelets keep Secrets and ConfigMaps in their caches for so long. They overlap, so that a node more or less changes nothing. */
const steps = [
  { from: 0, to: 100, seconds: 0 },
  { from: 90, to: 500, seconds: 15 },
  { from: 450, to: 1000, seconds: 30 },
  { from: 900, to: 2000, seconds: 60 },
  { from: 1800, to: Number.POSITIVE_INFINITY, seconds: 300 },
] as const;

/** The seconds for a cluster of `nodes`; those of `current` as long as they suit. */
export function ttlSeconds(nodes: number, current: number | undefined): number {
  const suiting = steps.filter(({ from, to }) => nodes >= from && nodes <= to);
  return (suiting.find(({ seconds }) => seconds === current) ?? suiting[0])?.seconds ?? 0;
}

/** Of each node of a cluster that begins with `nodes`. */
export function ttlAnnotations(nodes: number): Record<string, string> {
  return { [ttlAnnotation]: String(ttlSeconds(nodes, undefined)) };
}

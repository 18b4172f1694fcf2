import { labelValueErrors, qualifiedNameErrors } from '@orrery/api/objects';
import { parseDocument } from 'yaml';

/** What Orrery takes from one of `kubeadmConfigPatches`. */
export interface LabelPatch {
  /** `InitConfiguration` is for the first control-plane node, and `JoinConfiguration` for all others. */
  readonly kind: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The patch sets more than these labels. */
  readonly hasMore: boolean;
}

/** The kubelet's `node-labels` in a patch. `undefined` where it has none, or invalid ones. */
export function labelPatch(patch: unknown): LabelPatch | undefined {
  const { kind, apiVersion: _, metadata: __, nodeRegistration, ...rest } = fieldsOf(parsed(patch));
  if (kind !== 'InitConfiguration' && kind !== 'JoinConfiguration') return undefined;
  const { kubeletExtraArgs: args, ...registration } = fieldsOf(nodeRegistration);
  // A list since kubeadm's v1beta4.
  const flags = Array.isArray(args)
    ? Object.fromEntries(args.map(fieldsOf).map(({ name, value }) => [name, value]))
    : args;
  const { 'node-labels': text, ...otherFlags } = fieldsOf(flags);
  const labels = typeof text === 'string' ? labelsOf(text) : undefined;
  return labels && { kind, labels, hasMore: Object.keys({ ...rest, ...registration, ...otherFlags }).length > 0 };
}

/** As in a merge, the last patch of that kind decides. */
export function patchedLabels(patches: readonly unknown[], kind: string): LabelPatch['labels'] {
  return patches.map(labelPatch).findLast((patch) => patch?.kind === kind)?.labels ?? {};
}

function labelsOf(text: string): Record<string, string> | undefined {
  const pairs = text
    .split(',')
    .filter((pair) => pair.trim() !== '')
    .map((pair) => pair.split('=').map((part) => part.trim()));
  const isValid = ([key = '', value, ...more]: string[]) =>
    value !== undefined && [...more, ...qualifiedNameErrors(key), ...labelValueErrors(value)].length === 0;
  return pairs.every(isValid) ? Object.fromEntries(pairs) : undefined;
}

function parsed(patch: unknown): unknown {
  if (typeof patch !== 'string') return undefined;
  const document = parseDocument(patch, { schema: 'failsafe' });
  try {
    return document.errors.length > 0 ? undefined : document.toJS();
  } catch {
    // An alias without its anchor. The patch is reported as ignored.
    return undefined;
  }
}

function fieldsOf(value: unknown): Record<string, unknown> {
  return typeof value === 'object' && value !== null ? { ...value } : {};
}

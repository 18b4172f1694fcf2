import { create, note } from './explorer.ts';

const steps = [
  create,
  { name: 'change', patch: { ...note, spec: { text: 'second' } } },
  { name: 'delete', delete: note },
];

/** The operators in `operators/`: name, the first finding with `-bug`, the trial that finds it, and the steps file. */
export const knownBugs: [string, string, string, object][] = [
  ['two-writes', 'ConfigMap default/hello-copy is missing', 'kill-after-write', {}],
  ['generated-name', 'the operator creates ConfigMap default/note-* too often', 'stale-cache', {}],
  ['seen-generation', 'ConfigMap default/hello is missing', 'delete-owned', {}],
  ['dropped-error', 'Note default/hello has the wrong status.text', 'conflict', {}],
  ['delete-by-name', 'the operator deletes ConfigMap default/hello too often', 'stale-restart', {}],
  ['no-owner', 'ConfigMap default/hello is left over', 'downtime', {}],
  ['counted-events', 'Note default/hello has the wrong status.edition', 'missed-states', { steps }],
  ['new-password', 'each restart changes Secret default/hello', 'restart', {}],
  ['optional-field', 'the operator panics at operators.go:', 'field', {}],
  ['sticky-field', 'ConfigMap default/hello data.draft does not revert', 'field', {}],
  ['pod-once', 'Pod default/hello is missing', 'lost-pod', { nodes: 2 }],
];

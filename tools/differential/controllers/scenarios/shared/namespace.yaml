is deleted with its content:
  - {create Pod/a: {}, create Secret/a: {}, create Service/a: {}}
  - {delete Namespace/$ns: {}, while: '"Namespace"'}
reports the finalizers that hold it:
  - create ConfigMap/a: &held {metadata: {finalizers: [example.com/keep]}}
  - {delete Namespace/$ns: {}, until: SomeFinalizersRemain}
  - {patch ConfigMap/a: {metadata: {finalizers: null}}, while: '"Namespace"'}
deletes pods before the rest:
  - {create Pod/a: *held, create Secret/a: {}}
  - {delete Namespace/$ns: {}, wait: 30s}

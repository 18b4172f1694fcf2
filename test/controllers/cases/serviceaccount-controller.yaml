gives a namespace its account, and again when that is deleted:
  - delete ServiceAccount/default:
  - expect ServiceAccount: [{metadata: {name: default}}]
leaves changes of the account alone:
  - patch ServiceAccount/default: {automountServiceAccountToken: false}
  - expect ServiceAccount/default: {automountServiceAccountToken: false}
does not bring back other accounts:
  - create ServiceAccount/mine:
  - delete ServiceAccount/mine:
  - expect ServiceAccount: 1
makes none in a namespace that is being deleted:
  - delete Namespace/$ns:
  - delete ServiceAccount/default:
  - expect ServiceAccount: 0

collects rules in the order of the roles' names, each once:
  - create ClusterRole/all: &all {aggregationRule: {clusterRoleSelectors: [{matchLabels: {part: $ns}}]}}
  - create ClusterRole/b: {metadata: &part {labels: {part: $ns}}, rules: [&moons {apiGroups: [sky], resources: [moons], verbs: [get]}, &suns {apiGroups: [sky], resources: [suns], verbs: [get]}]}
  - create ClusterRole/a: {metadata: *part, rules: [*suns]}
  - expect ClusterRole/all: {rules: [*suns, *moons]}
gives up the rules of a role that loses its label or goes:
  - create ClusterRole/all: *all
  - create ClusterRole/a: {metadata: *part, rules: [*suns]}
  - create ClusterRole/b: {metadata: *part, rules: [*moons]}
  - patch ClusterRole/a: {metadata: {labels: null}}
  - expect ClusterRole/all: {rules: [*moons]}
  - delete ClusterRole/b:
  - expect ClusterRole/all: {rules: null}
undoes rules that were written by hand:
  - create ClusterRole/all: *all
  - create ClusterRole/a: {metadata: *part, rules: [*suns]}
  - patch ClusterRole/all: {rules: [*moons]}
  - expect ClusterRole/all: {rules: [*suns]}
collects through roles that collect, and gives up a rule also where they select each other:
  - create ClusterRole/all: {metadata: {labels: {whole: $ns}}, aggregationRule: {clusterRoleSelectors: [{matchLabels: {part: $ns}}]}}
  - create ClusterRole/a: {metadata: *part, aggregationRule: {clusterRoleSelectors: [{matchLabels: {whole: $ns}}]}}
  - create ClusterRole/b: {metadata: {labels: {whole: $ns}}, rules: [*suns]}
  - create ClusterRole/c: {metadata: *part, rules: [*moons]}
  - create ClusterRole/empty: {metadata: *part}
  - expect ClusterRole/all: {rules: [*suns, *moons]}
  - expect ClusterRole/a: {rules: [*moons, *suns]}
  - delete ClusterRole/b:
  - expect ClusterRole/all: {rules: [*moons]}
  - expect ClusterRole/a: {rules: [*moons]}
removes the last rules, also where another field manager wrote them:
  - create ClusterRole/stale: {aggregationRule: {clusterRoleSelectors: [{matchLabels: {part: none}}]}, rules: [{apiGroups: [''], resources: [pods], verbs: [get]}]}
  - expect ClusterRole/stale: {rules: null}

// The same operator as token_operator.go: `token-operator.mjs PORT` runs it, and `token-operator.mjs manifests` prints what both need.
import { Secret } from 'orrery/api';
import { defineKind, defineOperator, field, manifestsOf, Reconciler, runOperator, select } from 'orrery/controller';

const Token = defineKind({
  group: 'bench.example.org',
  kind: 'Token',
  spec: { value: field.string() },
  status: { value: field.string() },
});

class TokenReconciler {
  async sync({ spec }, { apply, setStatus }) {
    await apply(Secret, { data: { value: btoa(spec.value) } });
    setStatus({ value: spec.value });
  }
}
Reconciler({ name: 'token', for: Token, owns: [select(Secret, { labelSelector: 'managed-by=tokens' })] })(
  TokenReconciler,
);

const operator = defineOperator({ name: 'tokens', reconcilers: [TokenReconciler] });
const [argument] = process.argv.slice(2);
if (argument === 'manifests') process.stdout.write(JSON.stringify(manifestsOf(operator)));
else await runOperator(operator, { monitoringPort: Number(argument) });

import { ConfigMap } from 'orrery/api';
import { defineKind, defineOperator, field, Reconciler, runOperator } from 'orrery/controller';

const Beacon = defineKind({ group: 'example.org', kind: 'Beacon', spec: { colour: field.string() } });

class BeaconReconciler {
  async sync({ spec }, { apply }) {
    await apply(ConfigMap, { data: { colour: spec.colour } });
  }
}
Reconciler({ for: Beacon, owns: [ConfigMap] })(BeaconReconciler);

export const operator = defineOperator({ name: 'beacons', reconcilers: [BeaconReconciler] });
if (process.argv.includes('run')) await runOperator(operator);

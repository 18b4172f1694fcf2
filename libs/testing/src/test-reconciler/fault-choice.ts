import { faultIds, faultName, faultNames } from '@orrery/chaos';
import type { Chance } from '../trials/fault-plan.ts';

/** The catalogue's names for the names and aliases in an option. */
export function namesIn(spellings: readonly string[] | null | undefined): string[] {
  return (spellings ?? []).flatMap((spelling) => faultNames('testReconciler', spelling));
}

/** Two faults have the id `drift`, and differ in their targets. */
export function nameOf({ fault, target }: Pick<Chance, 'fault' | 'target'>): string {
  if (fault !== 'drift') return faultName('testReconciler', fault);
  return target.startsWith('edits ') ? 'edit-owned' : 'delete-owned';
}

/** The trial that `replay` means, whose first word may be any name of a fault. */
export function trialNamed(replay: string): string {
  return String(replay).replace(/^\S+/, (word) => {
    const [id = word] = faultIds('testReconciler', word);
    return id === 'drift' ? word : id;
  });
}

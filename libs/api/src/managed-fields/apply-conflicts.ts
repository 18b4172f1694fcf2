import type { ApiError } from '../errors/api-error.ts';
import { applyConflict } from '../errors/api-errors.ts';
import { Findings } from '../errors/findings.ts';
import { FieldSet } from './field-set.ts';
import type { ManagerIdentity } from './managers.ts';
import { type FieldPath, pathText } from './path-element.ts';

/** A field that the applied object would take from another manager. */
export interface ApplyConflict {
  readonly manager: ManagerIdentity;
  readonly path: FieldPath;
}

/** The fields that the applied object would take from one manager. */
export interface TakenFields {
  readonly manager: ManagerIdentity;
  readonly fields: FieldSet;
}

/** An apply without `force` would take fields from other managers. */
export class ApplyConflictsError extends Error {
  override readonly name = 'ApplyConflictsError';

  private readonly taken: readonly TakenFields[];

  /** Grouped by manager: single fields, or all of a manager as one set. */
  constructor(taken: readonly (ApplyConflict | TakenFields)[]) {
    super('the applied fields belong to other managers');
    this.taken = taken.map((one) => ('path' in one ? { manager: one.manager, fields: FieldSet.of(one.path) } : one));
  }

  /** Grouped by manager; as many as a response has room for. */
  get conflicts(): readonly ApplyConflict[] {
    const conflicts = new Findings<ApplyConflict>();
    for (const { manager, fields } of this.taken) {
      for (const path of fields.paths()) {
        if (conflicts.isFull) return conflicts.items;
        conflicts.add({ manager, path }, path.join('').length);
      }
    }
    return conflicts.items;
  }

  get fields(): FieldSet {
    return FieldSet.unionOf(this.taken.map(({ fields }) => fields));
  }

  /** The error without the conflicts about these fields. */
  without(allowed: FieldSet): ApplyConflictsError {
    return new ApplyConflictsError(
      this.taken.map(({ manager, fields }) => ({ manager, fields: fields.difference(allowed) })),
    );
  }

  toApiError(): ApiError {
    const { conflicts } = this;
    const causes = conflicts.map(({ manager, path }) => ({
      reason: 'FieldManagerConflict',
      message: `conflict with ${managerText(manager)}`,
      field: pathText(path),
    }));
    return applyConflict(causes, this.summary(conflicts));
  }

  private summary(conflicts: readonly ApplyConflict[]): string {
    const count = this.taken.reduce((sum, { fields }) => sum + fields.size, 0);
    const [first] = conflicts;
    if (first !== undefined && count === 1) {
      return `Apply failed with 1 conflict: conflict with ${managerText(first.manager)}: ${pathText(first.path)}`;
    }
    const lines = new Map<ManagerIdentity, string[]>();
    for (const { manager, path } of conflicts) {
      lines.getOrInsertComputed(manager, () => [`conflicts with ${managerText(manager)}:`]).push(`- ${pathText(path)}`);
    }
    return `Apply failed with ${count} conflicts: ${[...lines.values()].flat().join('\n')}`;
  }
}

function managerText({ manager, operation, apiVersion, subresource }: ManagerIdentity): string {
  const where = subresource === '' ? '' : ` with subresource ${JSON.stringify(subresource)}`;
  const version = operation === 'Update' ? ` using ${apiVersion}` : '';
  return `${JSON.stringify(manager)}${where}${version}`;
}

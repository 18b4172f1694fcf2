/** One name that an entry point of the package exports. */
export interface PackageExport {
  /** As users import it: `orrery/api`. */
  readonly entry: string;
  readonly name: string;
  /** `class`, `function`, `constant`, `interface`, `type` or `namespace`; several where one name has several meanings. */
  readonly kinds: readonly string[];
  /** It exists at run time. */
  readonly isValue: boolean;
  readonly isDeprecated: boolean;
  /** Generated from the API's facts. */
  readonly isGenerated: boolean;
  /** The doc comment of its declaration, without tags. */
  readonly comment: string;
}

/** Relative to the checkout. */
export const reportFile = 'tools/pack/surface/exports.golden.txt';

/** One line for each name, so that a change of the public API is a change of lines in a review. */
export function exportsReport(exported: readonly PackageExport[]): string {
  const lines = exported.map(({ entry, name, isValue, kinds, isDeprecated }) =>
    [entry, name, isValue ? 'value' : 'type', kinds.join('+'), ...(isDeprecated ? ['deprecated'] : [])].join(' '),
  );
  return `${lines.join('\n')}\n`;
}

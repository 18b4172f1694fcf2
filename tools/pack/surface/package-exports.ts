/** One name that an entry point of the package exports. */
export interface PackageExport {
  /** As users import it: `orrery/api`. */
  readonly entry: string;
  readonly name: string;
  /** `class`, `function`, `constant`, `interface`, `type` or `namespace`; several where one name has several meanings. */
  readonly kinds: readonly string[];
  /** It exists at run time. */
  readonly isValue: boolean;
  /** Generated from the API's facts. */
  readonly isGenerated: boolean;
  /** The doc comment of its declaration, without tags. */
  readonly comment: string;
  /** Of a function, one for each overload. */
  readonly signatures: readonly string[];
  /** Left out for generated exports. */
  readonly members: readonly Member[];
}

/** A method, property or option. */
export interface Member {
  readonly name: string;
  readonly signatures: readonly string[];
  readonly comment: string;
}

/** The declaration of an export, or of a type that users reach through one. */
export interface Declaration {
  /** Its workspace, `libs/testing`; or the file, if it is generated. */
  readonly origin: string;
  readonly name: string;
  /** Without comments and private members. */
  readonly text: string;
}

export interface PackageSurface {
  readonly exported: readonly PackageExport[];
  readonly declarations: readonly Declaration[];
}

/** Relative to the checkout. */
export const reportFile = 'tools/pack/surface/exports.golden.txt';
export const signaturesFile = 'tools/pack/surface/signatures.golden.txt';

/** One line for each name, so that a change of the public API is a change of lines in a review. */
export function exportsReport(exported: readonly PackageExport[]): string {
  const lines = exported.map(({ entry, name, isValue, kinds }) =>
    [entry, name, isValue ? 'value' : 'type', kinds.join('+')].join(' '),
  );
  return `${lines.join('\n')}\n`;
}

/** Sorted by origin and name, so that moving a declaration within its workspace changes nothing. Overloads keep their order. */
export function signaturesReport(declarations: readonly Declaration[]): string {
  const keyOf = ({ origin, name }: Declaration) => `${origin} ${name}`;
  const sorted = declarations.toSorted((one, other) => keyOf(one).localeCompare(keyOf(other), 'en'));
  return [...Map.groupBy(sorted, ({ origin }) => origin)]
    .map(([origin, group]) => `// ${origin}\n${group.map(({ text }) => `${text}\n`).join('')}`)
    .join('\n');
}

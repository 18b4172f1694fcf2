/** Each rule of a chain and each key of a set or map, in the words of `nft`, by `chain NAME`, `set NAME` and `map NAME`. */
export type Listing = ReadonlyMap<string, readonly string[]>;

/** Reads the output of `nft list table`. */
export function parseListing(text: string): Listing {
  const listing = new Map<string, string[]>();
  for (const [, id = '', body = ''] of text.matchAll(/^\t((?:chain|set|map) \S+) \{\n(.*?)^\t\}/gms)) {
    const elements = /elements = \{(.*)\}/s.exec(body)?.[1]?.split(',') ?? [];
    const keys = elements.map((element) => element.replace(/ : .*/s, '').trim());
    listing.set(id, id.startsWith('chain') ? (body.match(/(?<=^\t\t)(?!type ).*/gm) ?? []) : keys);
  }
  return listing;
}

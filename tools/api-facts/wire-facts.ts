import protobuf from 'protobufjs';

/** The lines of each message's fields, by field number. */
type Messages = Map<string, Map<number, string>>;

interface WireSource {
  readonly protos: readonly string[];
  readonly typeNames: readonly string[];
}

/**
 * The text of `wire.txt`: the messages of the `.proto` files, oldest release first, whose packages have one of the named types.
 * Upstream keeps field numbers compatible, so one table serves all releases.
 */
export function wireFacts(releases: readonly WireSource[]): string {
  const packages = new Map<string, Messages>();
  for (const { root, package: name = '' } of releases.flatMap(usedPackages)) {
    const messages: Messages = packages.get(name) ?? new Map();
    packages.set(name, messages);
    for (const message of (root.lookup(name) as protobuf.Namespace).nestedArray)
      add(messages, message as protobuf.Type);
  }
  const blocks = sorted(packages).map(([name, messages]) => [
    `package ${name}`,
    ...sorted(messages).flatMap(([message, fields]) => [`message ${message}:`, ...fields.values()]),
  ]);
  return `${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`;
}

function usedPackages({ protos, typeNames }: WireSource): protobuf.IParserResult[] {
  const used = new Set(typeNames.map((name) => `k8s.io.${name.replace(/\.\w+$/, '').replaceAll('-', '_')}`));
  return protos.map((text) => protobuf.parse(text, { keepCase: true })).filter((file) => used.has(file.package ?? ''));
}

function add(messages: Messages, message: protobuf.Type): void {
  const lines = messages.get(message.name) ?? new Map<number, string>();
  messages.set(message.name, lines);
  for (const { id, name, type, map, repeated } of message.fieldsArray) {
    const head = `  ${id} ${name} `;
    if (lines.get(id)?.startsWith(head) === false)
      throw new Error(`${message.fullName}: ${name} reuses${lines.get(id)}`);
    lines.set(id, head + (map ? `map<string,${type}>` : `${repeated ? '[]' : ''}${type}`));
  }
}

function sorted<T>(byName: ReadonlyMap<string, T>): [string, T][] {
  return [...byName].sort(([a], [b]) => (a < b ? -1 : 1));
}

import { pasteProblem } from '@orrery/api/yaml';
import { decodeText } from '@orrery/runtime';
import { type Document, isMap, isSeq, parse, parseDocument, YAMLSeq } from 'yaml';
import { CommandError } from '../../terminal/terminal.ts';

const lists = ['clusters', 'users', 'contexts'] as const;

/** Somebody's kubeconfig, of which only our entries change: comments, order and unknown fields stay. */
export class KubeconfigDocument {
  private readonly document: Document;

  /** Takes UTF-8, or UTF-16 with a byte-order mark, as kubectl does. Throws `CommandError`. */
  constructor(
    bytes: Buffer,
    private readonly file: string,
  ) {
    const text = this.decode(bytes);
    // The failsafe schema leaves every value as it is spelled: a token `007` is no number.
    this.document = parseDocument(text, { schema: 'failsafe' });
    const {
      errors: [error],
      contents,
    } = this.document;
    // The lines after the first quote the file, which holds keys.
    if (error) this.refuse(pasteProblem(text, { isInvalid: true }) ?? error.message.replace(/:?\n.*/s, ''));
    if (isMap(contents)) contents.flow = false;
    else if (isNull(contents?.toJSON()))
      this.document.contents = this.document.createNode({ apiVersion: 'v1', kind: 'Config' });
    else this.refuse('it is not a mapping');
    for (const name of lists) this.list(name);
  }

  /** Empty where there is none. */
  get currentContext(): string {
    const name = this.document.get('current-context');
    return isNull(name) ? '' : String(name);
  }

  /** Whether `remove` would change something. */
  has(name: string): boolean {
    return (
      this.currentContext === name || lists.some((key) => this.list(key).items.some((item) => nameOf(item) === name))
    );
  }

  /** Takes cluster and user of the kubeconfig `source` under `name`, and makes their context the current one. */
  add(name: string, source: string): void {
    const { clusters, users } = parse(source);
    const entries = { clusters: clusters[0], users: users[0], contexts: { context: { cluster: name, user: name } } };
    this.remove(name, '');
    for (const key of lists) {
      this.list(key).add(this.document.createNode({ ...entries[key], name }));
    }
    this.use(name);
  }

  /** Removes the entries of `name`. Where that context is the current one, `previous` takes its place if it still exists. */
  remove(name: string, previous: string): void {
    for (const list of lists.map((key) => this.list(key)))
      list.items = list.items.filter((item) => nameOf(item) !== name);
    if (this.currentContext !== name) return;
    this.use(this.list('contexts').items.some((item) => nameOf(item) === previous) ? previous : '');
  }

  toString(): string {
    // An empty list has no block form.
    for (const list of lists.map((key) => this.list(key))) list.flow = list.items.length === 0;
    return this.document.toString({ lineWidth: 0, indentSeq: false });
  }

  private use(context: string): void {
    // Quoted, because a context may be called `no` or `1`.
    this.document.set('current-context', Object.assign(this.document.createNode(context), { type: 'QUOTE_DOUBLE' }));
  }

  private list(name: string): YAMLSeq {
    if (isNull(this.document.get(name))) this.document.set(name, new YAMLSeq());
    const list = this.document.get(name);
    return isSeq(list) ? list : this.refuse(`"${name}" is not a list`);
  }

  private decode(bytes: Buffer): string {
    const text = decodeText(bytes);
    if (text.includes('\uFFFD') || text.includes('\0'))
      this.refuse('it is neither UTF-8 nor UTF-16 with a byte-order mark');
    return text.replace(/\r\n?/g, '\n');
  }

  private refuse(reason: string): never {
    throw new CommandError(`${this.file} is no kubeconfig: ${reason}; repair it or move it away`);
  }
}

function isNull(value: unknown): boolean {
  return [undefined, null, '', '~', 'null'].some((spelling) => spelling === value);
}

function nameOf(entry: unknown): unknown {
  return isMap(entry) ? entry.get('name') : undefined;
}

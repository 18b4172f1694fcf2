import { type ApiRequest, type ApiResponse, patchTypes } from '../../run/api-connection.ts';
import { valueAt } from '../../run/json-path.ts';
import type { Session } from '../../run/session.ts';
import { type Mistake, withMistakes, withValue } from './mistakes.ts';
import { particulars } from './particulars.ts';
import { jsonPatch, mergePatch } from './patches.ts';
import type { Sample } from './samples.ts';

/** `update` changes the stored object; `replace` sends the manifest, without what the server added. */
const updateVerbs = [
  'update',
  'update',
  'update',
  'update',
  'replace',
  'json',
  'merge',
  'strategic',
  'apply',
  'apply',
] as const;

const quotedRevisions = /(resourceVersion(?:\\+":\\+"|:))\d+/g;

interface Attempt {
  readonly verb: 'create' | 'apply new' | (typeof updateVerbs)[number];
  readonly subresource: '' | '/status';
  readonly mistakes: readonly Mistake[];
}

/** Sends a sample's cases as dry runs: the creates, and then, with the sample stored, the updates. */
export class SampleRun {
  private readonly session: Session;
  private readonly particulars: (typeof particulars)[string];
  private readonly manifest: unknown;
  private readonly collection: string;
  private readonly path: string;
  private readonly isStorable: boolean;
  private readonly hasStatus: boolean;

  constructor({ resource, name, object }: Sample, session: Session) {
    const root = `${resource.group ? `/apis/${resource.group}` : '/api'}/${resource.version}`;
    this.session = session;
    this.particulars = particulars[resource.kind] ?? {};
    this.manifest = this.particulars.isNameless ? withValue(object, ['metadata', 'name'], undefined) : object;
    this.collection = `${root}${resource.namespaced ? `/namespaces/${session.namespace}` : ''}/${resource.resource}`;
    this.path = `${this.collection}/${encodeURIComponent(name)}`;
    this.isStorable = resource.verbs.includes('update') && !this.particulars.isCreateOnly;
    this.hasStatus = resource.subresources.some((subresource) => subresource.name === 'status');
  }

  async run(picked: readonly Mistake[], cases: readonly Mistake[][]): Promise<void> {
    const attempts = [
      ...picked.flatMap((mistake) => this.pickedAttempts(mistake)),
      ...cases.map((mistakes) => this.attemptOf(mistakes)),
    ];
    const creates = ({ verb }: Attempt) => verb === 'create' || verb === 'apply new';
    await this.particulars.prepare?.(this.session);
    await this.send({ verb: 'create', subresource: '', mistakes: [] });
    for (const attempt of attempts.filter(creates)) await this.send(attempt);
    if (!this.isStorable) return;
    const stored = withValue(await this.store(), ['metadata', 'managedFields'], undefined);
    for (const attempt of attempts) if (!creates(attempt)) await this.send(attempt, stored);
    await this.check('delete', { method: 'DELETE', path: this.path });
  }

  private pickedAttempts(mistake: Mistake): Attempt[] {
    const mistakes = [mistake];
    const top = this.hasStatus ? mistake.site.path[0] : undefined;
    const attempts = (subresource: Attempt['subresource'], ...verbs: Attempt['verb'][]) =>
      verbs.map((verb) => ({ verb, subresource, mistakes }));
    if (top === 'status') return attempts('/status', 'update', 'apply');
    return [...attempts('', 'create', 'update', 'apply'), ...(top === 'metadata' ? attempts('/status', 'update') : [])];
  }

  private attemptOf(mistakes: readonly Mistake[]): Attempt {
    const { dice } = this.session;
    if (!this.isStorable) return { verb: 'create', subresource: '', mistakes };
    const top = mistakes[0]?.site.path[0];
    if (this.hasStatus && dice.chance(top === 'status' ? 0.92 : top === 'metadata' ? 0.15 : 0.03))
      return { verb: dice.pick(updateVerbs), subresource: '/status', mistakes };
    if (dice.chance(0.5)) return { verb: dice.pick(updateVerbs), subresource: '', mistakes };
    return { verb: dice.chance(0.12) ? 'apply new' : 'create', subresource: '', mistakes };
  }

  private async store(): Promise<unknown> {
    const { isSettled } = this.particulars;
    const created = await this.write('store', { method: 'POST', path: this.collection, body: this.manifest });
    if (isSettled) return (await this.session.until({ path: this.path }, ({ body }) => isSettled(body))).body;
    const status = valueAt(this.manifest, 'status');
    if (!this.hasStatus || status === undefined) return created;
    return this.write('store status', {
      method: 'PUT',
      path: `${this.path}/status`,
      body: withValue(created, ['status'], status),
    });
  }

  private async write(label: string, request: ApiRequest): Promise<unknown> {
    const { code, text, body } = await this.check(label, request);
    if (code !== 200 && code !== 201) throw new Error(`${label}: ${code} ${valueAt(body, 'message') ?? text}`);
    return body;
  }

  private send(attempt: Attempt, stored?: unknown): Promise<ApiResponse> {
    const mistakes = attempt.mistakes.map(({ label }) => label).join(', ') || 'valid';
    return this.check(`${attempt.verb}${attempt.subresource} ${mistakes}`, this.requestOf(attempt, stored));
  }

  private requestOf({ verb, subresource, mistakes }: Attempt, stored: unknown): ApiRequest {
    const query = `?dryRun=All${this.session.dice.chance(0.3) ? '&fieldValidation=Strict' : ''}`;
    const path = this.path + subresource + query;
    switch (verb) {
      case 'create':
        return { method: 'POST', path: this.collection + query, body: withMistakes(this.manifest, mistakes) };
      case 'update':
        return { method: 'PUT', path, body: withMistakes(stored, mistakes) };
      case 'replace': {
        const version = ['metadata', 'resourceVersion'];
        return {
          method: 'PUT',
          path,
          body: withMistakes(withValue(this.manifest, version, valueAt(stored, ...version)), mistakes),
        };
      }
      case 'json':
        return { method: 'PATCH', path, contentType: patchTypes.json, body: jsonPatch(mistakes) };
      case 'merge':
      case 'strategic':
        return {
          method: 'PATCH',
          path,
          contentType: patchTypes[verb],
          body: mergePatch(stored, mistakes, verb === 'strategic'),
        };
      default: {
        const body = withMistakes(this.manifest, mistakes);
        return {
          method: 'PATCH',
          path: `${path}&fieldManager=applier&force=true`,
          contentType: patchTypes.apply,
          body,
        };
      }
    }
  }

  private check(label: string, request: ApiRequest): Promise<ApiResponse> {
    const body = JSON.stringify(request.body)?.replaceAll('$NAMESPACE', this.session.namespace);
    // An invalid patch is quoted in the error, with the whole object.
    const mask = (text: string) => (this.particulars.mask?.(text) ?? text).replace(quotedRevisions, '$1<revision>');
    return this.session.check(label, { ...request, body, mask });
  }
}

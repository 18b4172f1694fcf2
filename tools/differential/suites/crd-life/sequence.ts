import { type ApiRequest, patchTypes } from '../../run/api-connection.ts';
import { Dice } from '../../run/dice.ts';
import { valueAt } from '../../run/json-path.ts';
import type { RawStore } from '../../run/raw-store.ts';
import type { Session } from '../../run/session.ts';
import { crdsPath, TestCrd } from '../custom-resources/test-crd.ts';
import type { Converter } from './converter.ts';
import { CrdShape } from './crd-shape.ts';
import { type OpenWatch, openWatch } from './open-watch.ts';
import { objectNames, randomWrite } from './requests.ts';

/** The life of one CRD. Each served version is watched from one change of the CRD to the next. */
export class Sequence {
  readonly crd: TestCrd;
  readonly dice: Dice;
  shape = new CrdShape();
  private readonly session: Session;
  private readonly name: string;
  private readonly converter: Converter;
  private readonly store: RawStore;
  private readonly watches = new Map<string, OpenWatch>();
  private versions: ReturnType<CrdShape['nextVersions']> = [];
  private firstRevision = '';
  private revision = '';
  private stage = 0;

  constructor(session: Session, name: string, converter: Converter, store: RawStore) {
    this.session = session;
    this.name = name;
    this.converter = converter;
    this.store = store;
    this.crd = new TestCrd(session, name);
    this.dice = new Dice(session.dice.integer(2 ** 30));
  }

  async create(): Promise<void> {
    const { crd, session } = this;
    this.shape = new CrdShape();
    this.shape.conversion = this.dice.pick(['none', 'none', 'copies', 'swaps']);
    this.versions = this.shape.nextVersions();
    const body = crd.manifest(this.versions, { conversion: this.converter.conversionOf(this.shape) });
    this.revision = revisionOf(await session.prepare({ method: 'POST', path: crdsPath, body }));
    this.firstRevision ||= this.revision;
    await session.until({ path: crd.crdPath }, ({ text }) => text.includes('InitialNamesAccepted'));
    await this.awaitSpec();
    await this.watch();
    await Promise.all(objectNames.map((name) => randomWrite(this, this.check, { verb: 'create', name })));
  }

  /** Changes the CRD, and uses it. */
  async evolve(): Promise<void> {
    for (let count = 1 + this.dice.integer(3); count > 0; count--) this.shape.change(this.dice);
    await this.update();
    if (this.shape.conversion !== 'none' && this.dice.chance(0.3)) await this.outage();
    for (let count = 4; count > 0; count--) await randomWrite(this, this.check);
    this.observe('stored', await this.store.objectsOf(this.crd.group));
  }

  repair(): Promise<void> {
    this.shape.repair();
    return this.update();
  }

  /** After `repair`: the deletion would wait for unreadable objects. */
  async delete(): Promise<void> {
    await this.session.prepare({ method: 'DELETE', path: this.crd.crdPath });
    await this.session.until({ path: this.crd.crdPath }, ({ code }) => code === 404);
    await this.endWatches();
    this.observe('stored', await this.store.objectsOf(this.crd.group));
  }

  /** After a compaction, and a crash of the API server, which may have lost the last events. */
  async reconnect(): Promise<void> {
    for (const [version, watch] of this.watches)
      this.observe(`watch ${version} ends`, (await watch.outcome()).end !== 'still open');
    this.watches.clear();
    this.stage += 1;
    await this.awaitSpec();
    await this.watch(this.revision);
    const query = `?limit=500&resourceVersionMatch=Exact&resourceVersion=${this.firstRevision}`;
    await this.check('compacted list', { path: this.crd.path(query, this.shape.served[0]) });
  }

  private async update(): Promise<void> {
    const { crd, shape, revision } = this;
    const patch = (body: object, subresource = '') =>
      this.session.prepare({ method: 'PATCH', path: crd.crdPath + subresource, contentType: patchTypes.merge, body });
    const removed = this.versions.filter(({ name }) => !shape.versions.has(name));
    if (removed.length > 0) {
      // Declares the migration done, whether or not it is.
      await patch({
        spec: { versions: [...shape.nextVersions(), ...removed.map((one) => ({ ...one, storage: false }))] },
      });
      await patch({ status: { storedVersions: [shape.storage] } }, '/status');
    }
    this.versions = shape.nextVersions();
    this.revision = revisionOf(
      await patch({ spec: { versions: this.versions, conversion: this.converter.conversionOf(shape) } }),
    );
    await this.endWatches();
    await this.awaitSpec();
    await this.watch(revision);
  }

  /** Without real writes, which would race with upstream's watch caches. */
  private async outage(): Promise<void> {
    this.converter.down.add(this.crd.group);
    for (let count = 3; count > 0; count--) await randomWrite(this, this.check, { query: '&dryRun=All' });
    this.converter.down.delete(this.crd.group);
  }

  private async awaitSpec(): Promise<void> {
    const path = this.crd.path('/none', this.shape.served[0]);
    await this.session.until({ path }, ({ headers }) => String(headers.warning).includes(this.shape.marker));
  }

  private async watch(staleRevision?: string): Promise<void> {
    for (const version of this.shape.served) {
      const { code } = await this.check(`list ${version}`, { path: this.crd.path('?limit=500', version) });
      const from = (revision: string) =>
        openWatch(
          this.session.connection,
          this.crd.path(`?watch=1&resourceVersion=${revision}`, version),
          code === 200,
        );
      this.watches.set(version, await from('0'));
      if (staleRevision) this.observe(`resumed watch ${version}`, await (await from(staleRevision)).outcome());
    }
  }

  private async endWatches(): Promise<void> {
    for (const [version, watch] of this.watches) this.observe(`watch ${version}`, await watch.outcome());
    this.watches.clear();
    this.stage += 1;
  }

  private readonly check = (label: string, request: ApiRequest) =>
    this.crd.check(`${this.name}.${this.stage} ${label}`, request);

  private observe(label: string, value: unknown): void {
    this.session.observe(`${this.name}.${this.stage} ${label}`, value);
  }
}

export function revisionOf(object: unknown): string {
  return String(valueAt(object, 'metadata', 'resourceVersion'));
}

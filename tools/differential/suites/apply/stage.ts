import { type ApiRequest, type ApiResponse, patchTypes } from '../../run/api-connection.ts';
import type { Dice } from '../../run/dice.ts';
import type { JsonRecord } from '../../run/json-path.ts';
import type { Session } from '../../run/session.ts';
import { TestCrd } from '../custom-resources/test-crd.ts';
import { gadgetVersions, type Subject } from './subjects.ts';
import { variantOf } from './variants.ts';

const clusterKinds = ['Node', 'ValidatingAdmissionPolicyBinding'];

/** Writes objects of one kind, one after another. */
export class Stage {
  readonly session: Session;
  readonly dice: Dice;
  readonly subject: Subject;
  readonly crd: TestCrd;
  readonly isCustom: boolean;
  readonly kind: string;
  /** The number of the current object. */
  index = 0;
  usesOtherVersion = false;

  private constructor(session: Session, subject: Subject) {
    this.session = session;
    this.dice = session.dice;
    this.subject = subject;
    this.crd = new TestCrd(session);
    this.isCustom = subject.type.startsWith('custom ');
    this.kind = subject.type.replace(/.* /, '');
  }

  static async open(session: Session, subject: Subject): Promise<Stage> {
    const stage = new Stage(session, subject);
    if (stage.isCustom) await stage.crd.install(gadgetVersions());
    return stage;
  }

  get name(): string {
    return `${this.session.namespace}-${this.index}`;
  }

  get apiVersion(): string {
    const { type, otherVersion } = this.subject;
    const main = this.isCustom ? `${this.crd.group}/v1` : type.replace(/ .*/, '');
    return this.usesOtherVersion && otherVersion ? main.replace(/v\d$/, otherVersion) : main;
  }

  get collection(): string {
    const scope = clusterKinds.includes(this.kind) ? '' : `/namespaces/${this.session.namespace}`;
    return `/${this.apiVersion === 'v1' ? 'api' : 'apis'}/${this.apiVersion}${scope}/${this.kind.toLowerCase()}s`;
  }

  get path(): string {
    return `${this.collection}/${this.name}`;
  }

  variant(share = 0.5): JsonRecord {
    return variantOf(this.subject.fields, this.dice, share);
  }

  manifest(fields = this.variant()): JsonRecord {
    const { apiVersion, kind, name } = this;
    return { apiVersion, kind, ...fields, metadata: { name, ...(fields.metadata as object) } };
  }

  create(fields: JsonRecord, manager = 'creator'): Promise<ApiResponse> {
    return this.check('create', {
      method: 'POST',
      path: `${this.collection}?fieldManager=${manager}`,
      body: this.manifest(fields),
    });
  }

  /** `rest`: subresource and query. */
  patch(form: keyof typeof patchTypes, rest: string, body: unknown): Promise<ApiResponse> {
    return this.check(form + rest.replace(/\?.*/, ''), {
      method: 'PATCH',
      path: this.path + rest,
      contentType: patchTypes[form],
      body,
    });
  }

  check(label: string, request: ApiRequest): Promise<ApiResponse> {
    const name = request.path.includes('dryRun') ? label : `s${this.index} ${label}`;
    return this.isCustom
      ? this.crd.check(name, request)
      : this.session.check(name, { ...request, mask: withoutChance });
  }
}

/** Cluster IPs, and the revision of a quoted object. */
function withoutChance(response: string): string {
  return response
    .replace(/\b10\.(?:9[6-9]|1[01]\d)\.\d+\.\d+/g, '<cluster IP>')
    .replace(/(resourceVersion\\+":\\+")\d+/g, '$1N');
}

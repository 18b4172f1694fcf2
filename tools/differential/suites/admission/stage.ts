import type { ApiResponse } from '../../run/api-connection.ts';
import type { Dice } from '../../run/dice.ts';
import type { JsonRecord } from '../../run/json-path.ts';
import type { CheckedRequest, Session } from '../../run/session.ts';
import { type Subject, Subjects } from './subjects.ts';
import { WebhookStub } from './webhook-stub.ts';

export type Phase = 'mutating' | 'validating';

export const anyRequest = { apiGroups: ['*'], apiVersions: ['*'], operations: ['*'], resources: ['*/*'] };

export function registrationPath(resource: string): string {
  return `/apis/admissionregistration.k8s.io/${resource.startsWith('mutatingadmission') ? 'v1beta1' : 'v1'}/${resource}`;
}

/** A script's webhooks and policies. They are cluster-wide, so each must select the script's label or user. */
export class Stage {
  readonly session: Session;
  readonly dice: Dice;
  readonly subjects: Subjects;
  readonly stub = new WebhookStub();
  /** A match condition that holds only for the requests of `check`. */
  readonly ownRequests: JsonRecord;
  private readonly registered: string[] = [];

  private constructor(session: Session) {
    this.session = session;
    this.dice = session.dice;
    this.subjects = new Subjects(session);
    this.ownRequests = { name: 'own', expression: `request.userInfo.username == '${session.namespace}'` };
  }

  static async use(session: Session, run: (stage: Stage) => Promise<void>): Promise<void> {
    const stage = new Stage(session);
    try {
      await run(stage);
    } finally {
      for (const path of stage.registered) await session.connection.send({ method: 'DELETE', path });
      stage.stub.close();
    }
  }

  /** As a user named after the script: the two servers' administrators have different names. */
  check(label: string, request: CheckedRequest): Promise<ApiResponse> {
    const user = { 'impersonate-user': this.session.namespace, 'impersonate-group': 'system:masters' };
    return this.session.check(label, { ...request, headers: { ...user, ...request.headers } });
  }

  /** Selects the subjects of that name. */
  selector(name: string): JsonRecord {
    return { matchLabels: { [this.session.namespace]: name } };
  }

  /** Registers webhooks by name, by default each for the subjects of its name, and waits until they are called. */
  async addWebhooks(phase: Phase, hooks: Readonly<Record<string, JsonRecord>>): Promise<void> {
    const probe = `probe-${phase}-webhook`;
    const webhooks = [];
    for (const [name, fields] of Object.entries({ ...hooks, probe: { objectSelector: this.selector(probe) } })) {
      webhooks.push({
        name: `${name}.example.org`,
        clientConfig: await this.stub.clientConfig(name),
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        rules: [anyRequest],
        ...Object.assign({ objectSelector: this.selector(name) }, fields),
      });
    }
    // Conditions see other scripts' objects too, and must do so before those scripts' webhooks break them.
    const order = webhooks.some((webhook) => 'matchConditions' in webhook) ? 'first' : 'last';
    await this.register(`${phase}webhookconfigurations`, `${order}-${this.session.namespace}`, { webhooks });
    await this.probe('configMap', probe);
  }

  /** A policy with its binding, by default for the subjects of its name. It is in force after `awaitPolicies`. */
  async addPolicy(phase: Phase, name: string, spec: JsonRecord, binding: JsonRecord = {}): Promise<void> {
    const policyName = `${this.session.namespace}-${name}`;
    await this.register(`${phase}admissionpolicies`, policyName, { spec: this.policySpec(phase, name, spec) });
    await this.register(`${phase}admissionpolicybindings`, policyName, {
      spec: {
        policyName,
        ...(phase === 'validating' && { validationActions: ['Deny'] }),
        ...binding,
      },
    });
  }

  /** Compares a dry run of the policy's creation. Is it valid? */
  async checkPolicy(label: string, phase: Phase, spec: JsonRecord): Promise<boolean> {
    const { code } = await this.check(label, {
      method: 'POST',
      path: `${registrationPath(`${phase}admissionpolicies`)}?dryRun=All`,
      body: { metadata: { name: 'tried' }, spec: this.policySpec(phase, 'tried', spec) },
    });
    return code === 201;
  }

  /** Informers keep the order of writes: when a last policy acts, all do. Upstream also has to load the schema of a subject that it mutates. */
  async awaitPolicies(phase: Phase, subject: Subject = 'configMap'): Promise<void> {
    const name = `probe-${phase}-policy`;
    const mutations = [
      { patchType: 'ApplyConfiguration', applyConfiguration: { expression: 'Object{a: object.probed}' } },
    ];
    const validations = [{ expression: 'false', message: 'probed' }];
    await this.addPolicy(phase, name, phase === 'mutating' ? { mutations } : { validations });
    await this.probe(subject, name);
  }

  private policySpec(phase: Phase, name: string, spec: JsonRecord): JsonRecord {
    return {
      matchConstraints: { resourceRules: [anyRequest], objectSelector: this.selector(name) },
      ...(phase === 'mutating' && { reinvocationPolicy: 'Never' }),
      ...spec,
    };
  }

  private async probe(subject: Subject, name: string): Promise<void> {
    await this.session.until(this.subjects.dryRun('create', subject, name), ({ text }) => text.includes('probed'));
  }

  private async register(resource: string, name: string, fields: JsonRecord): Promise<void> {
    const path = registrationPath(resource);
    await this.session.prepare({ method: 'POST', path, body: { metadata: { name }, ...fields } });
    this.registered.push(`${path}/${name}`);
  }
}

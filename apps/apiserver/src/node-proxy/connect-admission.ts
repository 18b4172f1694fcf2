import { forbidden, type KubernetesRelease } from '@orrery/api';
import { runTask } from '@orrery/runtime';
import { type AdmissionChain, attributesOf } from '../admission/admission.ts';
import type { Authorizer } from '../authorization/authorizer.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import { asApiObject, type ConnectOptions, connectOptionsOf } from './connect-options.ts';

/** A WebSocket handshake is a GET, which would let every reader run commands. */
const needCreate = ['exec', 'attach', 'portforward'];

/** Asks admission about connections: exec, attach, port-forward and proxies. */
export class ConnectAdmission {
  constructor(
    private readonly admission: AdmissionChain,
    private readonly authorizer: Authorizer,
    private readonly release: KubernetesRelease,
  ) {}

  /** The options that the connection may be made with. Throws the `ApiError` of who refuses. */
  async admitted(context: ResourceContext): Promise<ConnectOptions> {
    await this.requireCreate(context);
    const options = connectOptionsOf(context);
    const attributes = {
      ...attributesOf(context, false),
      operation: 'CONNECT' as const,
      object: asApiObject(options),
      old: undefined,
      options: {},
    };
    await runTask(this.admission.admit(attributes));
    await runTask(this.admission.validate(attributes));
    return options;
  }

  private async requireCreate({ target, user }: ResourceContext): Promise<void> {
    if (target.verb === 'create' || !needCreate.includes(target.subresource)) return;
    if (!this.release.has('AuthorizePodWebsocketUpgradeCreatePermission')) return;
    const refusal = await this.authorizer.refusal(user, { ...target, verb: 'create' });
    if (refusal !== undefined) throw forbidden(target, target.name, refusal);
  }
}

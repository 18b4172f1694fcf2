import { kmsv2 } from '@orrery/proto/etcd';
import type { Milliseconds, Timers } from '@orrery/runtime';
import { PluginClient } from '../../remote-servers/plugin-client.driver.ts';
import { KmsCallError, type KmsService } from './kms-service.ts';

const methods = kmsv2.KeyManagementServiceService;

export class KmsClient extends PluginClient implements KmsService {
  constructor(path: string, timeout: Milliseconds, timers: Timers) {
    super(path, timeout, timers, KmsCallError);
  }

  status(): Promise<kmsv2.StatusResponse> {
    return this.call(methods.status, {});
  }

  encrypt(request: kmsv2.EncryptRequest): Promise<kmsv2.EncryptResponse> {
    return this.call(methods.encrypt, request);
  }

  decrypt(request: kmsv2.DecryptRequest): Promise<kmsv2.DecryptResponse> {
    return this.call(methods.decrypt, request);
  }
}

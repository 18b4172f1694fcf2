import { Module } from '@nestjs/common';
import { type ApiObject, ResourceTable, Secret } from '@orrery/api';
import { type Host, SystemClock } from '@orrery/runtime';
import { HOST, provide, token } from '@orrery/service';
import { type Authentication, createAuthentication } from '../authentication/create-authentication.ts';
import { cachedObjects } from '../authentication/service-account/cached-objects.ts';
import type { LabelSecret } from '../authentication/service-account/service-account-authenticator.ts';
import { ServiceAccountTokens } from '../authentication/service-account-tokens.driver.ts';
import { ObjectLookup } from '../registry/object-lookup.ts';
import { SystemWriter } from '../registry/system-writer.ts';
import { httpExchange } from '../remote-servers/http-exchange.driver.ts';
import { AdmissionModule } from './admission.module.ts';
import { RegistryModule } from './registry.module.ts';
import { SERVER_CONFIG } from './server-config.ts';
import { StorageModule } from './storage.module.ts';

export const AUTHENTICATION = token<Authentication>('AUTHENTICATION');

/** The authenticators, and the issuer of service account tokens. */
@Module({
  imports: [StorageModule, AdmissionModule, RegistryModule],
  providers: [
    provide(
      AUTHENTICATION,
      [SERVER_CONFIG, ResourceTable, ObjectLookup, SystemWriter, HOST],
      (config, table, lookup, writer, host) => {
        const { https, serviceAccount, authentication } = config;
        return createAuthentication(
          {
            clientCertificateAuthority: https?.clientCertificateAuthority,
            serviceAccounts: { issuers: [serviceAccount.issuer], keys: [serviceAccount.privateKey] },
            ...authentication,
          },
          {
            // Credentials expire in real time, also where the cluster's clock is advanced.
            host: { ...host, ...host.real },
            objects: cachedObjects(table, lookup),
            labelSecret: secretLabels(table, writer, host),
            certificateClock: new SystemClock(),
            exchange: httpExchange(host.timers),
            signingEndpoint: config.serviceAccountSigningEndpoint,
          },
        );
      },
    ),
    provide(
      ServiceAccountTokens,
      [SERVER_CONFIG, HOST],
      ({ serviceAccount }, { clock, real, ids }) =>
        new ServiceAccountTokens(serviceAccount, real?.clock ?? clock, () => ids.uuid()),
    ),
  ],
  exports: [AUTHENTICATION, ServiceAccountTokens],
})
export class AuthenticationModule {}

/** Notes on a Secret that its token is still used. */
function secretLabels(table: ResourceTable, writer: SystemWriter, { logger }: Host): LabelSecret {
  const secrets = table.mustFind(Secret);
  return ({ metadata: { namespace = '', name } }, added) => {
    const labelled = (object: ApiObject): ApiObject => {
      const labels = { ...object.metadata.labels, ...added };
      return { ...object, metadata: { ...object.metadata, labels } };
    };
    writer
      .modify(secrets, namespace, name, '', ({ object }) => labelled(object))
      .catch((error: unknown) => logger.warn('use of a token not noted', { namespace, name, error }));
  };
}

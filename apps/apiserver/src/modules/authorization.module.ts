import { Module } from '@nestjs/common';
import { CSINode, ResourceTable } from '@orrery/api';
import { HOST, MetricsRegistry, provide, token } from '@orrery/service';
import { Authorizer } from '../authorization/authorizer.ts';
import { ComponentAuthorization } from '../authorization/component-authorization.ts';
import type { ConfiguredAuthorization } from '../authorization/configuration/configured-authorization.ts';
import { NodeAuthorization } from '../authorization/node/node-authorization.ts';
import { NodeReferences } from '../authorization/node/node-references.ts';
import { RbacAuthorization } from '../authorization/rbac/rbac-authorization.ts';
import { RbacPolicy } from '../authorization/rbac/rbac-policy.ts';
import { ObjectCache } from '../cache/object-cache.ts';
import { type Authorization, authorizerChain } from './authorizer-chain.ts';
import { SERVER_CONFIG } from './server-config.ts';
import { StorageModule } from './storage.module.ts';

const CHAIN = token<Authorization>('CHAIN');
/** Reloads the file of `--authorization-config`, where there is one. */
export const CONFIGURED_AUTHORIZATION = token<ConfiguredAuthorization | undefined>('CONFIGURED_AUTHORIZATION');

/** The chain of authorizers, and the indexes of the Node and RBAC authorizers. */
@Module({
  imports: [StorageModule],
  providers: [
    provide(RbacPolicy, [ObjectCache], (cache) => new RbacPolicy(ResourceTable.builtIn(), cache)),
    provide(NodeReferences, [ObjectCache], (cache) => new NodeReferences(ResourceTable.builtIn(), cache)),
    provide(
      CHAIN,
      {
        config: SERVER_CONFIG,
        table: ResourceTable,
        rbac: RbacPolicy,
        references: NodeReferences,
        cache: ObjectCache,
        metrics: MetricsRegistry,
        host: HOST,
      },
      ({ table, rbac, references, cache, ...others }) =>
        authorizerChain({
          ...others,
          nodes: new NodeAuthorization(references, () => cache.waitUntilFresh(), reportsStorageHealth(table)),
          roles: new RbacAuthorization(rbac),
        }),
    ),
    provide(Authorizer, [CHAIN], ({ authorizer }) => authorizer),
    provide(ComponentAuthorization, [CHAIN], ({ components }) => components),
    provide(CONFIGURED_AUTHORIZATION, [CHAIN], ({ configured }) => configured),
  ],
  exports: [RbacPolicy, NodeReferences, Authorizer, ComponentAuthorization, CONFIGURED_AUTHORIZATION],
})
export class AuthorizationModule {}

function reportsStorageHealth({ release }: ResourceTable): boolean {
  const { subresources } = ResourceTable.builtIn(release).mustFind(CSINode);
  return release.has('CSIVolumeHealth') && subresources.some(({ name }) => name === 'status');
}

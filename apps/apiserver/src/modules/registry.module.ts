import { Module } from '@nestjs/common';
import { forbidden, parseCidrs, ResourceTable } from '@orrery/api';
import { HOST, MetricsRegistry, provide, provideClass, token } from '@orrery/service';
import { AdmissionChain } from '../admission/admission.ts';
import { Authorizer } from '../authorization/authorizer.ts';
import { ObjectCache } from '../cache/object-cache.ts';
import { DefinitionCatalog } from '../custom-resources/definition-catalog.ts';
import { ObjectVersions } from '../custom-resources/object-versions.ts';
import { StrictDecodingHook } from '../custom-resources/strict-decoding-hook.ts';
import { FenceHook } from '../fencing/fence-hook.ts';
import { WatchMetrics } from '../metrics/watch-metrics.ts';
import { BuiltInCreator } from '../registry/built-in-creator.ts';
import { FieldTracker } from '../registry/field-tracker.ts';
import { ObjectCreator } from '../registry/object-creator.ts';
import { ObjectDecoder } from '../registry/object-decoder.ts';
import { ObjectDeleter } from '../registry/object-deleter.ts';
import { ObjectLookup } from '../registry/object-lookup.ts';
import { ObjectReader } from '../registry/object-reader.ts';
import { ObjectStore } from '../registry/object-store.ts';
import { ObjectUpdater } from '../registry/object-updater.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import { ResourceHandler } from '../registry/resource-handler.ts';
import { SystemWriter } from '../registry/system-writer.ts';
import { UnreadableObjectDeleter } from '../registry/unreadable-object-deleter.ts';
import type { WriteHook } from '../registry/write-hook.ts';
import { AddressAllocator } from '../service-addresses/address-allocator.ts';
import { AddressClaims } from '../service-addresses/address-claims.ts';
import { AddressRepair } from '../service-addresses/address-repair.ts';
import { ServiceAddressHook } from '../service-addresses/service-address-hook.ts';
import { usableCidrs } from '../service-addresses/usable-cidrs.ts';
import { WatchHandler } from '../watch/watch-handler.ts';
import { AdmissionModule, STATIC_MANIFESTS } from './admission.module.ts';
import { AuthorizationModule } from './authorization.module.ts';
import { SERVER_CONFIG } from './server-config.ts';
import { RAW_STORE, STORE, StorageModule } from './storage.module.ts';
import { WebhooksModule } from './webhooks.module.ts';

const WRITE_HOOKS = token<readonly WriteHook[]>('WRITE_HOOKS');

/** Reads and writes objects, with admission before each write: for requests (`ResourceHandler`) and for the server itself (`SystemWriter`). */
@Module({
  imports: [StorageModule, WebhooksModule, AuthorizationModule, AdmissionModule],
  providers: [
    provideClass(AddressClaims, [ResourceTable, STORE, HOST]),
    provideClass(AddressRepair, [ResourceTable, AddressClaims, ObjectCache, HOST]),
    provide(
      WRITE_HOOKS,
      [SERVER_CONFIG, AddressClaims, ObjectCache, HOST],
      ({ serviceCidr, nodePortRange }, claims, cache, { random }) => {
        const cidrs = parseCidrs(serviceCidr);
        const allocator = new AddressAllocator(claims, cidrs, nodePortRange, random, () => usableCidrs(cache, cidrs));
        return [new ServiceAddressHook(allocator, claims), new StrictDecodingHook(cache), new FenceHook()];
      },
    ),
    provideClass(ObjectDecoder, [DefinitionCatalog, ObjectLookup]),
    provideClass(ObjectReader, [ObjectCache, STORE, ObjectVersions, DefinitionCatalog]),
    provide(
      WatchHandler,
      [ObjectReader, ObjectCache, ObjectVersions, MetricsRegistry, HOST],
      (reader, cache, versions, metrics, host) =>
        new WatchHandler(reader, cache, versions, new WatchMetrics(metrics), host),
    ),
    provide(
      FieldTracker,
      [DefinitionCatalog, ObjectVersions, HOST],
      (catalog, versions, { clock }) => new FieldTracker(catalog, versions, clock),
    ),
    provideClass(ObjectCreator, [ObjectStore, AdmissionChain, WRITE_HOOKS, FieldTracker, HOST]),
    provideClass(ObjectUpdater, [ObjectStore, ObjectCreator, AdmissionChain, WRITE_HOOKS, FieldTracker, HOST]),
    provideClass(ObjectDeleter, [ObjectStore, AdmissionChain, WRITE_HOOKS, HOST]),
    provideClass(UnreadableObjectDeleter, [STORE, RAW_STORE, Authorizer]),
    provide(
      BuiltInCreator,
      [ObjectCreator, ObjectStore, FieldTracker, ObjectCache, STATIC_MANIFESTS, HOST],
      (creator, objects, fields, cache, manifests, host) =>
        new BuiltInCreator(creator, objects, fields, cache, manifests !== undefined, host),
    ),
    provideClass(SystemWriter, [
      ObjectLookup,
      ObjectCreator,
      BuiltInCreator,
      ObjectUpdater,
      ObjectDeleter,
      FieldTracker,
    ]),
    provide(
      ResourceHandler,
      {
        reader: ObjectReader,
        watches: WatchHandler,
        creator: ObjectCreator,
        updater: ObjectUpdater,
        deleter: ObjectDeleter,
        unreadable: UnreadableObjectDeleter,
        decoder: ObjectDecoder,
        fields: FieldTracker,
        authorizer: Authorizer,
        host: HOST,
      },
      ({ authorizer, host, ...parts }) => {
        const mayCreate = async ({ user, target }: ResourceContext): Promise<void> => {
          const refusal = await authorizer.refusal(user, { ...target, verb: 'create' });
          if (refusal !== undefined) throw forbidden(target, target.name, refusal);
        };
        return new ResourceHandler({ ...parts, mayCreate, clock: host.clock });
      },
    ),
  ],
  exports: [
    AddressClaims,
    AddressRepair,
    ObjectDecoder,
    ObjectReader,
    FieldTracker,
    ObjectUpdater,
    ObjectDeleter,
    SystemWriter,
    ResourceHandler,
  ],
})
export class RegistryModule {}

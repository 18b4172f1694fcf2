import { Module } from '@nestjs/common';
import { KubernetesRelease, ResourceTable, servedRows } from '@orrery/api';
import {
  CONTEXT,
  HOST,
  METRICS,
  MetricsRegistry,
  provide,
  provideClass,
  type ServiceContext,
  token,
} from '@orrery/service';
import { ObjectCache } from '../cache/object-cache.ts';
import { controlResources } from '../control/control-resources.ts';
import { DefinitionCatalog, withDefinitionRules } from '../custom-resources/definition-catalog.ts';
import { Encryption } from '../encryption/encryption.ts';
import { FencedStore } from '../fencing/fenced-store.ts';
import { StorageMetrics } from '../metrics/storage-metrics.ts';
import { RequestLogKeeper } from '../request-log/request-log-keeper.ts';
import { metricsRows } from '../simulated-metrics/metrics-rows.ts';
import { BusKeyValueStore } from '../storage/bus-key-value-store.ts';
import { EtcdCompaction } from '../storage/etcd/etcd-compaction.ts';
import { EtcdRegistryFeed } from '../storage/etcd/etcd-registry-feed.ts';
import { EtcdStorage } from '../storage/etcd/etcd-storage.ts';
import type { KeyValueStore } from '../storage/key-value-store.ts';
import { SnapshotServer } from '../storage/snapshot-server.ts';
import { StorageConnection } from '../storage/storage-connection.ts';
import { SERVER_CONFIG } from './server-config.ts';

/** Where an etcd cluster stores the objects, the API server publishes the registry log and compacts, as the storage service otherwise does. */
export interface EtcdParts {
  readonly storage: EtcdStorage;
  readonly feed: EtcdRegistryFeed;
  readonly compaction: EtcdCompaction;
}

const ETCD_STORAGE = token<EtcdStorage | undefined>('ETCD_STORAGE');
/** Below encryption at rest. */
export const RAW_STORE = token<KeyValueStore>('RAW_STORE');
export const ETCD = token<EtcdParts | undefined>('ETCD');
export const ENCRYPTION = token<Encryption | undefined>('ENCRYPTION');
export const STORE = token<KeyValueStore>('STORE');

/** The stored objects: our storage service or etcd, encryption at rest, the watch cache, and the resources that are served. */
@Module({
  providers: [
    provide(MetricsRegistry, [METRICS], (registry) => registry),
    provide(StorageMetrics, [MetricsRegistry, HOST], (metrics, { clock }) => new StorageMetrics(metrics, clock)),
    provide(
      ETCD_STORAGE,
      [SERVER_CONFIG, StorageMetrics, HOST],
      ({ etcd, localEtcd }, metrics, host) => etcd && new EtcdStorage(etcd, host.ids.uuid(), metrics, host, localEtcd),
    ),
    provide(
      ENCRYPTION,
      [SERVER_CONFIG, HOST, MetricsRegistry],
      ({ encryption }, host, metrics) => encryption && new Encryption(encryption, host, metrics),
    ),
    provide(
      RAW_STORE,
      [ETCD_STORAGE, StorageMetrics, CONTEXT, SERVER_CONFIG],
      (etcd, metrics, { bus, subjects, host }, { sharesObjects }) =>
        etcd?.store ?? new BusKeyValueStore(new StorageConnection(bus, subjects, host, sharesObjects), metrics),
    ),
    provide(
      STORE,
      [RAW_STORE, ENCRYPTION],
      (store, encryption) => new FencedStore(encryption?.storeBefore(store) ?? store),
    ),
    provideClass(SnapshotServer, [RAW_STORE, CONTEXT]),
    provide(
      ObjectCache,
      [STORE, ENCRYPTION, CONTEXT],
      (store, encryption, { bus, subjects, host }) =>
        new ObjectCache(store, encryption?.busBefore(bus) ?? bus, subjects, host),
    ),
    provide(
      ETCD,
      [ETCD_STORAGE, ObjectCache, CONTEXT],
      (storage, cache, context) => storage && etcdParts(storage, cache, context),
    ),
    provideClass(RequestLogKeeper, [ObjectCache, CONTEXT]),
    provide(ResourceTable, [SERVER_CONFIG], (config) =>
      withDefinitionRules(
        new ResourceTable(servedRows(ResourceTable.builtIn(KubernetesRelease.of(config)), config.runtimeConfig)),
      ),
    ),
    provide(
      DefinitionCatalog,
      [ResourceTable, ObjectCache, SERVER_CONFIG],
      (table, cache, config) =>
        new DefinitionCatalog(table, cache, config.controlApi ? controlResources() : [], metricsRows(config)),
    ),
  ],
  exports: [
    MetricsRegistry,
    ETCD,
    ENCRYPTION,
    RAW_STORE,
    STORE,
    ObjectCache,
    ResourceTable,
    DefinitionCatalog,
    RequestLogKeeper,
  ],
})
export class StorageModule {}

function etcdParts(storage: EtcdStorage, cache: ObjectCache, { bus, subjects, host }: ServiceContext): EtcdParts {
  const { timers, logger } = host;
  const compaction = new EtcdCompaction({
    connection: storage.connection,
    timers,
    logger,
    spent: () => cache.revision,
  });
  return { storage, feed: new EtcdRegistryFeed(storage, bus, subjects, host), compaction };
}

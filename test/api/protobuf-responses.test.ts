import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  type ApiObject,
  decodeProtobuf,
  encodeWatchFrame,
  protobufMediaType as protobuf,
  protobufWatchMediaType,
} from '@orrery/api';
import { WebSocket } from 'ws';
import { HttpsCluster } from '../support/https-cluster.ts';
import { type ExchangeOptions, exchange } from '../support/https-exchange.ts';

const json = 'application/json';
/** What client-go's typed clients send. */
const typed = `${protobuf},${json}`;
/** What its metadata client sends. */
const metadataAs = (as: string) =>
  `${protobuf};as=${as};g=meta.k8s.io;v=v1,${json};as=${as};g=meta.k8s.io;v=v1,${json}`;
const configMaps = '/api/v1/namespaces/default/configmaps';
const onlyA = 'fieldSelector=metadata.name%3Da';

describe('responses to a client that accepts protobuf', () => {
  let cluster: HttpsCluster;
  const send = (path: string, accept: string, options: ExchangeOptions = {}) =>
    exchange(cluster, path, { ...options, headers: { Accept: accept } });
  const decoded = async (path: string, accept: string, options?: ExchangeOptions) => {
    const { headers, bytes } = await send(path, accept, options);
    expect(headers['content-type']).toBe(protobuf);
    return decodeProtobuf(bytes);
  };

  beforeAll(async () => {
    cluster = await HttpsCluster.start();
    for (const name of ['a', 'b']) {
      await cluster.cluster.raw.post(configMaps, { metadata: { name, labels: { name } }, data: { name } });
    }
  });
  afterAll(() => cluster.stop());

  it.each([
    [typed, protobuf],
    [`${protobuf}, */*`, protobuf],
    [`${json},${protobuf}`, json],
    [`${protobuf};q=0.5,${json}`, json],
    [`${protobuf};as=Table;g=meta.k8s.io;v=v1,${json}`, json],
    [`${json};as=Table;g=meta.k8s.io;v=v1,${protobuf}`, json],
    ['*/*', json],
  ])('follow the order of %s', async (accept, expected) => {
    for (const path of [configMaps, `${configMaps}/a`]) {
      expect((await send(path, accept)).headers['content-type']).toBe(expected);
    }
  });

  it.each([
    `${configMaps}/a`,
    `${configMaps}/absent`,
    '/api/v1/namespaces/default/secrets',
    `${configMaps}?limit=1`,
    '/apis/rbac.authorization.k8s.io/v1/clusterroles?limit=5',
  ])('carry what JSON carries for %s', async (path) => {
    const { metadata, ...expected } = (await send(path, json)).body;
    expect(await decoded(path, typed)).toMatchObject(expected.items?.length === 0 ? { kind: expected.kind } : expected);
  });

  it('cover writes, and the Status of a deletion', async () => {
    const body = JSON.stringify({ metadata: { name: 'c' } });
    expect(await decoded(configMaps, typed, { method: 'POST', body })).toMatchObject({ metadata: { name: 'c' } });
    expect(await decoded(`${configMaps}/c`, typed, { method: 'DELETE' })).toMatchObject({ status: 'Success' });
  });

  it('give the metadata client the same object by get, list and watch', async () => {
    const { kind, apiVersion, ...one } = await decoded(`${configMaps}/a`, metadataAs('PartialObjectMetadata'));
    expect({ kind, apiVersion }).toEqual({ kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1' });
    expect((await decoded(`${configMaps}?${onlyA}`, metadataAs('PartialObjectMetadataList'))).items).toEqual([one]);
    const watch = await send(`${configMaps}?watch=1&timeoutSeconds=1&${onlyA}`, metadataAs('PartialObjectMetadata'));
    expect(watch.headers['content-type']).toBe(protobufWatchMediaType);
    const object = { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', ...one };
    expect(watch.bytes).toEqual(Buffer.from(encodeWatchFrame('ADDED', object)));
  });

  it('give the metadata client the same long list as in JSON', async () => {
    const secrets = '/api/v1/namespaces/default/secrets';
    const names = Array.from({ length: 201 }, (_, index) => `s${1000 + index}`);
    await Promise.all(names.map((name) => cluster.cluster.raw.post(secrets, { metadata: { name } })));
    const accept = metadataAs('PartialObjectMetadataList');
    const lists = [
      await decoded(secrets, accept),
      JSON.parse(String((await send(secrets, accept.slice(accept.indexOf(',') + 1))).bytes)),
    ];
    for (const list of lists) expect(list.items.map(({ metadata }: ApiObject) => metadata.name)).toEqual(names);
  });

  it('are one WebSocket message for each event of a watch', async () => {
    const { admin, authority } = cluster.certificates;
    const socket = new WebSocket(
      `wss://127.0.0.1:${cluster.port}${configMaps}?watch=1&timeoutSeconds=1&labelSelector=name`,
      {
        ca: authority.certificate,
        cert: admin.certificate,
        key: admin.key,
        headers: { Accept: typed },
      },
    );
    const messages: unknown[] = [];
    socket.on('message', (message) => messages.push(message));
    await once(socket, 'close');
    const objects = await Promise.all(['a', 'b'].map(async (name) => (await send(`${configMaps}/${name}`, json)).body));
    expect(messages).toEqual(objects.map((object) => Buffer.from(encodeWatchFrame('ADDED', object).subarray(4))));
  });

  it('keep a CRD readable whose schema has integers of 64 bits', async () => {
    const schema = '{"type":"object","properties":{"n":{"type":"integer","maximum":9223372036854775807}}}';
    const versions = `[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":${schema}}}]`;
    const spec = `{"group":"example.org","scope":"Cluster","names":{"kind":"Sum","plural":"sums"},"versions":${versions}}`;
    const body = `{"metadata":{"name":"sums.example.org"},"spec":${spec}}`;
    const created = await decoded('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', typed, {
      method: 'POST',
      body,
    });
    expect(created).toHaveProperty('spec.versions.0.schema.openAPIV3Schema.properties.n.maximum', 2 ** 63);
  });

  it('end a watch from an expired revision with an error frame', async () => {
    await cluster.restartApiServer();
    const watch = await send(`${configMaps}?watch=1&resourceVersion=1`, typed);
    const { object } = (await send(`${configMaps}?watch=1&resourceVersion=1`, json)).body;
    expect(object.code).toBe(410);
    expect(watch.headers['content-type']).toBe(protobufWatchMediaType);
    expect(watch.bytes).toEqual(Buffer.from(encodeWatchFrame('ERROR', object)));
  });
});

import { describe, expect, it } from '@jest/globals';
import { natsServerConfiguration, usersInConfiguration } from './nats-server-configuration.ts';

describe('natsServerConfiguration', () => {
  it('gives its users back whatever their names hold, and not the user of routes', () => {
    const users = ['plain', 'a", password: "b', 'two\nlines } \\', 'ü$HOME'].map((text) => ({
      name: text,
      password: text,
      publish: [text, 'c.>'],
      subscribe: [],
    }));
    const member = { name: 'nats-1', routePort: 6222, routes: ['nats-2:6222'], password: 'secret' };
    expect(usersInConfiguration(natsServerConfiguration({ port: 0, storeFolder: '/data', users, member }))).toEqual(
      users,
    );
  });

  it('names listener, limits, store and each user with its subjects', () => {
    const text = natsServerConfiguration({
      port: 4222,
      storeFolder: '/data/nats',
      maxPayloadBytes: 1_000,
      users: [{ name: 'storage', password: 'a "quoted" one', publish: ['c.kv.>'], subscribe: ['c.kv', 'c.raft.>'] }],
    });
    expect(text).toBe(`server_name: orrery
host: "127.0.0.1"
port: 4222
max_payload: 5096
max_pending: 81536
jetstream {
  store_dir: "/data/nats"
  limits { default_max_consumers: 1000000, max_ha_assets: $default_max_consumers }
}
authorization {
  users = [
    {
      user: "storage", password: "a \\"quoted\\" one"
      permissions {
        publish { allow: ["c.kv.>"] }
        subscribe { allow: ["c.kv", "c.raft.>"] }
      }
    }
  ]
}
`);
  });

  it('asks clients for TLS, and for a certificate, where the server has one', () => {
    const tls = { caFile: '/d/ca.pem', certFile: '/d/server.pem' };
    expect(natsServerConfiguration({ port: 0, storeFolder: '/d', users: [], tls })).toContain(`
tls {
  cert_file: "/d/server.pem"
  key_file: "/d/server.pem"
  ca_file: "/d/ca.pem"
  verify: true
  timeout: 30
}
`);
  });

  it('writes control characters as bytes', () => {
    const text = natsServerConfiguration({ port: 0, storeFolder: '/\u0001\b\\u0002\n', users: [] });
    expect(text).toContain(String.raw`store_dir: "/\x01\x08\\u0002\n"`);
  });

  it('lets the server choose where the port is 0', () => {
    expect(natsServerConfiguration({ port: 0, storeFolder: '/d', users: [] })).toContain('port: -1\n');
  });
});

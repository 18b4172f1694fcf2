import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KeyPair } from '@orrery/certificates';
import { Server } from '../cluster/child-process.ts';

/** A proxy on loopback, before one backend. */
export interface PeerSettings {
  readonly folder: string;
  readonly backend: string;
  readonly port: number;
  readonly tlsPort: number;
  readonly keyPair: KeyPair;
}

/** Each with one thread, by the name of its binary. */
export const peers = {
  haproxy({ folder, backend, port, tlsPort, keyPair }: PeerSettings): Server {
    const pem = write(folder, 'haproxy.pem', `${keyPair.certificate}\n${keyPair.key}`);
    const rules = `bind 127.0.0.1:${tlsPort} ssl crt ${pem}\noption forwardfor\nserver web ${backend}`;
    return haproxy(join(folder, 'haproxy.cfg'), `127.0.0.1:${port}`, rules);
  },

  traefik({ folder, backend, port, tlsPort, keyPair }: PeerSettings): Server {
    const route = { rule: 'PathPrefix(`/`)', service: 'web' };
    const http = {
      routers: { plain: { ...route, entryPoints: ['plain'] }, tls: { ...route, entryPoints: ['tls'], tls: {} } },
      services: { web: { loadBalancer: { servers: [{ url: `http://${backend}` }] } } },
    };
    const defaultCertificate = { certFile: keyPair.certificate, keyFile: keyPair.key };
    const routes = JSON.stringify({ http, tls: { stores: { default: { defaultCertificate } } } });
    return new Server('env', [
      'GOMAXPROCS=1',
      'traefik',
      '--global.checkNewVersion=false',
      `--entryPoints.plain.address=127.0.0.1:${port}`,
      `--entryPoints.tls.address=127.0.0.1:${tlsPort}`,
      `--providers.file.filename=${write(folder, 'traefik.yaml', routes)}`,
    ]).silence();
  },
};

export function haproxy(file: string, address: string, rules: string): Server {
  writeFileSync(file, `global\nnbthread 1\nmaxconn 400\nlisten web\nmode http\nbind ${address}\n${rules}\n`);
  return new Server('haproxy', ['-db', '-f', file]).silence();
}

function write(folder: string, name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

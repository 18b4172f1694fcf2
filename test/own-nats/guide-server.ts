import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NatsBus, type NatsBusOptions } from '@orrery/bus';
import { ensureClusterCertificates } from '@orrery/cluster';
import { absoluteNatsUrl, natsAccessOf, parseNatsUrl } from '@orrery/cluster/basics';
import { FileDisk, invariant, MemoryLogger, systemHost } from '@orrery/runtime';
import type { Running, User } from '../support/command-user.ts';
import { repository } from '../support/orrery-command.ts';

const guide = readFileSync(join(repository, 'docs/guides/own-nats.md'), 'utf8');
const inGuide = (pattern: RegExp): string => pattern.exec(guide)?.[1] ?? `the guide lacks ${pattern}`;

export const guideConfiguration = inGuide(/```conf\n(.*?)```/s);
export const guidePassword = inGuide(/password: "(.*?)"/);

/** Puts the files that the guide names into the user's home, and a client certificate. */
export async function writeGuideFiles({ home }: User): Promise<void> {
  const names = { apiserver: ['localhost'], nodes: {}, broker: ['localhost', '127.0.0.1'] };
  const { broker } = await ensureClusterCertificates(new FileDisk(home), names);
  invariant(broker, 'a broker with a name has certificates');
  const files = {
    'ca.pem': broker.authority.certificate,
    'server.pem': broker.server.certificate,
    'server-key.pem': broker.server.key,
    'client.pem': broker.client.certificate,
    'client-key.pem': broker.client.key,
    password: `${guidePassword}\n`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text);
}

/** A nats-server that a user runs, on a free port of loopback and with a new store. */
export class GuideServer {
  readonly logger = new MemoryLogger();

  private constructor(
    private readonly user: User,
    readonly process: Running,
    /** The guide's, with this server's port. */
    readonly url: string,
  ) {}

  static async start(user: User, configuration = guideConfiguration): Promise<GuideServer> {
    const directory = mkdtempSync(join(user.home, 'server-'));
    const file = join(directory, 'nats.conf');
    writeFileSync(file, configuration.replace('"jetstream"', JSON.stringify(directory)) + newAckSubjects());
    const server = user.start('nats-server', '-c', file, '-a', '127.0.0.1', '-p', '-1');
    const address = await server.prints(/(?<=client connections on )\S+(?=\n)/);
    return new GuideServer(user, server, inGuide(/--nats-url '(.*?)'/).replace('localhost:4222', address));
  }

  /** `query` replaces that of the guide's URL. */
  options(query?: string): NatsBusOptions {
    const { home } = this.user;
    const url = query === undefined ? this.url : this.url.replace(/\?.*/, `?${query}`);
    const host = systemHost({ dataFolder: home, logger: this.logger });
    return { ...host, ...natsAccessOf(parseNatsUrl(absoluteNatsUrl(url, home))), user: 'test' };
  }

  async createStream(name: string, subject: string): Promise<void> {
    await this.call(`STREAM.CREATE.${name}`, { name, subjects: [subject] });
  }

  async streams(): Promise<string[]> {
    return (await this.call('STREAM.NAMES')).streams ?? [];
  }

  async call(verb: string, body?: object): Promise<{ streams?: string[] }> {
    const bus = await NatsBus.connect(this.options());
    const data = await bus
      .request(`$JS.API.${verb}`, Buffer.from(JSON.stringify(body) ?? ''))
      .finally(() => bus.close());
    const response = JSON.parse(Buffer.from(data).toString());
    if (response.error) throw new Error(response.error.description);
    return response;
  }
}

/** Where the installed server has them; other tests have the old form. */
function newAckSubjects(): string {
  const [, minor] = /v2\.(\d+)/.exec(execFileSync('nats-server', ['-v'], { encoding: 'utf8' })) ?? [];
  return Number(minor) < 15 ? '' : '\nfeature_flags { js_ack_fc_v2: true }\n';
}

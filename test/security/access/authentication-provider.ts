import type { RequestListener } from 'node:http';
import { createServer, request, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { CertificateAuthority } from '@orrery/certificates';
import { exportJWK, generateKeyPair } from 'jose';

type Claims = Readonly<Record<string, unknown>>;

interface Answer {
  readonly location: string | undefined;
  readonly text: string;
}

const client = { id: 'kubernetes', secret: 'client-secret', redirect: 'https://127.0.0.1/callback' };
const hourSeconds = 3_600;

/** A real identity provider (OpenID Connect) of somebody else: HTTPS on loopback with a certificate of its own authority. */
export class ProviderServer {
  /** Answers 503 instead. */
  isDown = false;
  /** Paths that it was asked for. */
  readonly asked: string[] = [];
  /** What else it has, by path and bearer token. */
  readonly documents = new Map<string, string>();
  private answer: RequestListener = () => {};

  private constructor(
    private readonly server: Server,
    readonly certificateAuthority: string,
    /** Of each account, by its name. */
    private readonly accounts: Readonly<Record<string, Claims>>,
  ) {
    server.on('request', (incoming, outgoing) => {
      this.asked.push(incoming.url ?? '');
      const document = this.documents.get(`${incoming.url} ${incoming.headers.authorization}`);
      if (this.isDown) outgoing.writeHead(503).end('later');
      else if (document !== undefined) outgoing.end(document);
      else this.answer(incoming, outgoing);
    });
  }

  static async start(accounts: Readonly<Record<string, Claims>>): Promise<ProviderServer> {
    const authority = await CertificateAuthority.create('provider-authority');
    const { certificate, key } = await authority.issue({ commonName: 'provider', names: ['127.0.0.1'] });
    const server = createServer({ cert: certificate, key });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const provider = new ProviderServer(server, authority.keyPair.certificate, accounts);
    await provider.rotateKeys();
    return provider;
  }

  get url(): string {
    return `https://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** From now on it signs with a key that nobody has seen, and publishes no other. */
  async rotateKeys(): Promise<void> {
    const { privateKey } = await generateKeyPair('RS256', { extractable: true });
    const key = { ...(await exportJWK(privateKey)), use: 'sig', alg: 'RS256' };
    // The package comes without types.
    const { default: Provider } = (await import(String('oidc-provider'))) as {
      default: new (issuer: string, configuration: object) => { callback(): RequestListener };
    };
    const provider = new Provider(this.url, {
      clients: [{ client_id: client.id, client_secret: client.secret, redirect_uris: [client.redirect] }],
      jwks: { keys: [key] },
      cookies: { keys: ['cookie-secret'] },
      pkce: { required: () => false },
      conformIdTokenClaims: false,
      claims: { openid: ['sub', ...new Set(Object.values(this.accounts).flatMap(Object.keys))] },
      findAccount: (_context: unknown, id: string) => ({
        accountId: id,
        claims: () => ({ sub: id, ...this.accounts[id] }),
      }),
      ttl: Object.fromEntries(
        ['AccessToken', 'AuthorizationCode', 'Grant', 'IdToken', 'Interaction', 'Session'].map((kind) => [
          kind,
          hourSeconds,
        ]),
      ),
    });
    this.answer = provider.callback();
  }

  /** Logs in as a person does in a browser, and gives the ID token that kubectl would have. */
  async login(account: string): Promise<string> {
    const browser = new Browser(this.url, this.certificateAuthority);
    const asked = { client_id: client.id, response_type: 'code', scope: 'openid', redirect_uri: client.redirect };
    let { location = '' } = await browser.ask(`/auth?${new URLSearchParams(asked)}`);
    while (!location.startsWith(client.redirect)) {
      const page = await browser.ask(location);
      const prompt = /name="prompt" value="(\w+)"/.exec(page.text)?.[1];
      const next = prompt ? await browser.ask(location, { prompt, login: account, password: 'any' }) : page;
      if (next.location === undefined) throw new Error(`the provider leads nowhere: ${next.text}`);
      location = next.location;
    }
    const code = new URL(location).searchParams.get('code') ?? '';
    const form = { grant_type: 'authorization_code', code, redirect_uri: client.redirect };
    const credentials = Buffer.from(`${client.id}:${client.secret}`).toString('base64');
    const { text } = await browser.ask('/token', form, { authorization: `Basic ${credentials}` });
    return (JSON.parse(text) as { id_token: string }).id_token;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}

/** Keeps cookies, and sends forms. */
class Browser {
  private readonly cookies = new Map<string, string>();

  constructor(
    private readonly url: string,
    private readonly ca: string,
  ) {}

  ask(path: string, form?: Record<string, string>, headers: Record<string, string> = {}): Promise<Answer> {
    const cookie = [...this.cookies].map((pair) => pair.join('=')).join('; ');
    const options = {
      ca: this.ca,
      agent: false,
      method: form ? 'POST' : 'GET',
      headers: { cookie, ...(form && { 'content-type': 'application/x-www-form-urlencoded' }), ...headers },
    };
    return new Promise((resolve, reject) => {
      const sent = request(new URL(path, this.url), options, async (response) => {
        for (const set of response.headers['set-cookie'] ?? []) {
          const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(set) ?? [];
          this.cookies.set(name, value);
        }
        resolve({
          location: response.headers.location,
          text: Buffer.concat(await response.toArray()).toString('utf8'),
        });
      });
      sent.on('error', reject);
      sent.end(form && new URLSearchParams(form).toString());
    });
  }
}

import { parseGoUrl } from '../../addresses/go-url.ts';
import { type FieldError, invalidValue, required } from '../../errors/field-error.ts';
import { dnsSubdomainErrors } from '../../selectors/label-format.ts';
import { ratcheting } from '../ratcheting.ts';

const urlForm = '; desired format: https://host[/path]';

/** Where a webhook listens: at a URL, or at a service of the cluster. */
export interface WebhookClient {
  readonly url?: string;
  readonly service?: {
    readonly namespace?: string;
    readonly name?: string;
    readonly path?: string;
    readonly port?: number;
  };
}

export function validateWebhookClient({ url, service }: WebhookClient, path: string): FieldError[] {
  if ((url === undefined) === (service === undefined)) {
    return [required(path, 'exactly one of url or service is required')];
  }
  return url === undefined ? validateService(service ?? {}, `${path}.service`) : validateUrl(url, `${path}.url`);
}

function validateUrl(text: string, field: string): FieldError[] {
  const url = parseGoUrl(text);
  if (typeof url === 'string')
    return ratcheting([required(field, `url must be a valid URL: parse ${JSON.stringify(text)}: ${url}${urlForm}`)]);
  const { scheme, user, host, query, fragment } = url;
  const findings: FieldError[] = [];
  if (scheme !== 'https') {
    findings.push(invalidValue(field, scheme, `'https' is the only allowed URL scheme${urlForm}`));
  }
  if (host === '') findings.push(invalidValue(field, host, `host must be specified${urlForm}`));
  if (user !== undefined) findings.push(invalidValue(field, user, 'user information is not permitted in the URL'));
  if (fragment !== '') findings.push(invalidValue(field, fragment, 'fragments are not permitted in the URL'));
  if (query !== '') findings.push(invalidValue(field, query, 'query parameters are not permitted in the URL'));
  return findings;
}

function validateService(
  { namespace, name, path, port = 0 }: NonNullable<WebhookClient['service']>,
  at: string,
): FieldError[] {
  return [
    // Upstream swaps the two.
    ...(namespace ? [] : [required(`${at}.name`)]),
    ...(name ? [] : [required(`${at}.namespace`)]),
    ...(port >= 1 && port <= 65_535
      ? []
      : [invalidValue(`${at}.port`, port, 'port is not valid: must be between 1 and 65535, inclusive')]),
    ...(path === undefined ? [] : validateUrlPath(path, `${at}.path`)),
  ];
}

function validateUrlPath(path: string, field: string): FieldError[] {
  if (path === '' || path === '/') return [];
  if (path === '//') return [invalidValue(field, path, 'segment[0] may not be empty')];
  const findings = path.startsWith('/') ? [] : [invalidValue(field, path, "must start with a '/'")];
  const inner = path.slice(1).replace(/\/$/, '');
  for (const [i, segment] of inner.split('/').entries()) {
    const texts = segment === '' ? ['may not be empty'] : dnsSubdomainErrors(segment);
    const prefix = segment === '' ? `segment[${i}] ` : `segment[${i}]: `;
    findings.push(...texts.map((text) => invalidValue(field, path, prefix + text)));
  }
  return findings;
}

import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { readKubeconfig } from '@orrery/client';
import { SystemTimers, VirtualTime, virtualHost } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import type { Decision } from '../../../apps/apiserver/src/authorization/authorization-mode.ts';
import {
  WebhookAuthorization,
  type WebhookAuthorizationConfig,
} from '../../../apps/apiserver/src/authorization/webhook/webhook-authorization.ts';
import { AuthorizationMetrics } from '../../../apps/apiserver/src/metrics/authorization-metrics.ts';
import { httpExchange } from '../../../apps/apiserver/src/remote-servers/http-exchange.driver.ts';
import { requestInfoOf } from '../../../apps/apiserver/src/request-info/request-info.ts';
import { ReviewWebhook } from './review-webhook.ts';

const jane = { name: 'jane', uid: '7', groups: ['developers'], extra: { scope: ['read', 'write'] } };

/** Another service on loopback decides who may do what; it is reached as its kubeconfig says. */
describe('an authorization webhook', () => {
  let webhook: ReviewWebhook;
  let time: VirtualTime;
  let metrics: MetricsRegistry;
  let mode: WebhookAuthorization;

  beforeAll(async () => {
    webhook = await ReviewWebhook.start('/authorize');
  });
  beforeEach(() => {
    webhook.take();
    webhook.answer = () => ({ allowed: true, reason: 'jane is nice' });
    time = new VirtualTime();
    metrics = new MetricsRegistry();
    configure({});
  });
  afterAll(() => webhook.stop());

  const configure = (different: Partial<WebhookAuthorizationConfig>, exchange = httpExchange(time)): void => {
    const config: WebhookAuthorizationConfig = {
      name: 'remote',
      access: readKubeconfig(webhook.kubeconfig),
      version: 'v1',
      timeout: 3_000,
      authorizedTtl: 300_000,
      unauthorizedTtl: 30_000,
      onFailure: 'deny',
      matchConditions: [],
      ...different,
    };
    mode = new WebhookAuthorization(
      config,
      exchange,
      new AuthorizationMetrics(metrics),
      virtualHost({ seed: 1, time }),
    );
  };
  const ask = async (path: string, user = jane): Promise<Decision> => {
    const url = new URL(path, 'https://api');
    return mode.decide(user, requestInfoOf({ method: 'GET', path: url.pathname, query: url.searchParams }));
  };

  it('is asked in the words of a review, as whom the kubeconfig says', async () => {
    expect(await ask('/api/v1/namespaces/team/pods/a/log')).toEqual({ verdict: 'allow', reason: 'jane is nice' });
    expect(await ask('/healthz')).toMatchObject({ verdict: 'allow' });
    const who = { user: 'jane', uid: '7', groups: ['developers'], extra: { scope: ['read', 'write'] } };
    const pod = { namespace: 'team', verb: 'get', version: 'v1', resource: 'pods', subresource: 'log', name: 'a' };
    expect(webhook.take()).toEqual([
      {
        url: '/authorize?timeout=3s',
        client: 'api-server',
        review: {
          kind: 'SubjectAccessReview',
          apiVersion: 'authorization.k8s.io/v1',
          metadata: {},
          spec: { resourceAttributes: pod, ...who },
          status: { allowed: false },
        },
      },
      expect.objectContaining({
        review: expect.objectContaining({
          spec: { nonResourceAttributes: { path: '/healthz', verb: 'get' }, ...who },
        }),
      }),
    ]);
  });

  it('of the older version finds groups where it expects them', async () => {
    configure({ version: 'v1beta1' });
    await ask('/healthz');
    const [{ review } = { review: undefined }] = webhook.take();
    expect(review).toMatchObject({ apiVersion: 'authorization.k8s.io/v1beta1', spec: { group: ['developers'] } });
    expect(review.spec.groups).toBeUndefined();
  });

  it('learns which objects a list is about', async () => {
    const fields = encodeURIComponent('spec.nodeName=one,status.phase!=Failed');
    const labels = encodeURIComponent('app in (b,a),!old,tier!=web,size>3');
    await ask(`/api/v1/pods?fieldSelector=${fields}&labelSelector=${labels}`);
    await ask('/api/v1/pods?labelSelector=%3D%3D');
    const [selected, unreadable] = webhook.take().map(({ review }) => review.spec.resourceAttributes);
    expect(selected.fieldSelector.requirements).toEqual([
      { key: 'spec.nodeName', operator: 'In', values: ['one'] },
      { key: 'status.phase', operator: 'NotIn', values: ['Failed'] },
    ]);
    expect(selected.labelSelector.requirements).toEqual([
      { key: 'app', operator: 'In', values: ['a', 'b'] },
      { key: 'old', operator: 'DoesNotExist' },
      { key: 'tier', operator: 'NotIn', values: ['web'] },
    ]);
    expect(unreadable).toEqual({ verb: 'list', version: 'v1', resource: 'pods' });
  });

  it('is asked again when its answer has grown old, sooner where it did not allow', async () => {
    await ask('/a');
    webhook.answer = () => ({ allowed: false, denied: true, reason: 'no' });
    expect(await ask('/b')).toEqual({ verdict: 'deny', reason: 'no' });
    webhook.take();
    await time.advance('29s');
    expect(await ask('/a')).toMatchObject({ verdict: 'allow' });
    expect(await ask('/b')).toEqual({ verdict: 'deny', reason: 'no' });
    expect(webhook.take()).toEqual([]);
    await time.advance('2s');
    await ask('/a');
    await ask('/b');
    expect(webhook.take()).toHaveLength(1);
    await time.advance('270s');
    expect(await ask('/a')).toMatchObject({ verdict: 'deny' });
  });

  it('is asked each time where answers are not to be kept, or the question is very long', async () => {
    configure({ authorizedTtl: 0 });
    for (const path of ['/a', '/a']) await ask(path);
    configure({});
    for (const path of ['/b', '/b']) await ask(path.padEnd(10_001, 'b'));
    expect(webhook.take()).toHaveLength(4);
  });

  it('is asked over a connection that is kept, and over another one where it has closed that', async () => {
    configure({}, httpExchange(time, { keepsConnections: true }));
    const before = webhook.connections;
    for (const path of ['/a', '/b', '/c']) await ask(path);
    expect(webhook.connections).toBe(before + 1);
    webhook.closeIdleConnections();
    expect(await ask('/d')).toMatchObject({ verdict: 'allow' });
    expect(webhook.connections).toBe(before + 2);
  });

  it('may leave the decision to others', async () => {
    webhook.answer = () => ({ allowed: false, reason: 'I do not know her' });
    expect(await ask('/a')).toEqual({ verdict: 'noOpinion', reason: 'I do not know her' });
  });

  it('that allows and denies at once has denied', async () => {
    webhook.answer = () => ({ allowed: true, denied: true });
    const error = 'webhook subject access review returned both allow and deny response';
    expect(await ask('/a')).toEqual({ verdict: 'deny', reason: '', error });
  });

  it('is asked again while it is busy, five times at most', async () => {
    const answers = [500, 429, { allowed: true }];
    webhook.answer = () => answers.shift() ?? 504;
    const found = ask('/a');
    await time.advance('5s');
    expect(await found).toMatchObject({ verdict: 'allow' });
    webhook.take();
    const failed = ask('/b');
    await time.advance('30s');
    expect(await failed).toMatchObject({
      verdict: 'deny',
      error: expect.stringContaining('the server was unable to return a response in the time allotted'),
    });
    expect(webhook.take()).toHaveLength(5);
  });

  it.each([
    ['refuses', 403, /^busy$/],
    ['answers something else', '<html>', /^couldn't get version\/kind; json parse error$/],
    [
      'makes a mistake',
      { allowed: 'yes' },
      /^json: cannot unmarshal string into Go struct field SubjectAccessReviewStatus.status.allowed of type bool$/,
    ],
  ])('that %s does as its failure policy says', async (_, answer, message) => {
    webhook.answer = () => answer;
    for (const onFailure of ['deny', 'noOpinion'] as const) {
      configure({ onFailure });
      expect(await ask('/a')).toEqual({ verdict: onFailure, reason: '', error: expect.stringMatching(message) });
    }
    expect(webhook.take()).toHaveLength(2);
    expect(metrics.text()).toContain('webhook_evaluations_fail_open_total{name="remote",result="error"} 1');
  });

  it('that is silent is not waited for longer than its configuration says', async () => {
    webhook.answer = () => 'silence';
    // Virtual time waits for others.
    configure({ timeout: 50, onFailure: 'noOpinion' }, httpExchange(new SystemTimers()));
    const error = expect.stringMatching(/^Post "https:.*\/authorize\?timeout=50ms": context deadline exceeded$/);
    expect(await ask('/a')).toEqual({ verdict: 'noOpinion', reason: '', error });
    expect(metrics.text()).toContain('webhook_evaluations_fail_open_total{name="remote",result="timeout"} 1');
  });

  it('is asked only where all conditions hold', async () => {
    configure({
      matchConditions: [
        "has(request.resourceAttributes) && request.resourceAttributes.namespace != ''",
        "!('system:nodes' in request.groups) && request.uid != 'x' && !('y' in request.extra)",
        "!has(request.resourceAttributes.labelSelector) || request.resourceAttributes.labelSelector.requirements.exists(r, r.key == 'app')",
      ],
    });
    const pods = '/api/v1/namespaces/team/pods';
    expect(await ask(pods)).toMatchObject({ verdict: 'allow' });
    expect(await ask(`${pods}?labelSelector=app`)).toMatchObject({ verdict: 'allow' });
    webhook.take();
    const others = [ask('/healthz'), ask('/api/v1/pods'), ask(`${pods}?labelSelector=b`)];
    const node = { ...jane, groups: ['system:nodes'] };
    for (const answer of [...others, ask(pods, node)])
      expect(await answer).toEqual({ verdict: 'noOpinion', reason: '' });
    expect(webhook.take()).toEqual([]);
    expect(metrics.text()).toContain('match_condition_exclusions_total{type="Webhook",name="remote"} 4');
  });

  it('with a condition that fails does as its failure policy says, unless another one does not hold', async () => {
    const fails = "request.resourceAttributes.namespace == 'team'";
    const error = `cel evaluation error: expression '${fails}' resulted in error: no such key: resourceAttributes`;
    configure({ matchConditions: [fails] });
    expect(await ask('/healthz')).toEqual({ verdict: 'deny', reason: '', error });
    configure({ matchConditions: [fails], onFailure: 'noOpinion' });
    expect(await ask('/healthz')).toEqual({ verdict: 'noOpinion', reason: '', error });
    configure({ matchConditions: [fails, "request.user == 'joe'"] });
    expect(await ask('/healthz')).toEqual({ verdict: 'noOpinion', reason: '' });
    expect(webhook.take()).toEqual([]);
  });
});

import type {
  MutatingWebhook,
  MutatingWebhookConfiguration,
  ResourceInfo,
  ValidatingWebhook,
  ValidatingWebhookConfiguration,
} from '@orrery/api';
import type { ConfigurationSource } from '../matching/configuration-source.ts';
import type { ConfiguredWebhook } from './webhook.ts';

type Configuration = MutatingWebhookConfiguration | ValidatingWebhookConfiguration;
type WebhookOf<Config extends Configuration> = Config extends MutatingWebhookConfiguration
  ? MutatingWebhook
  : ValidatingWebhook;

/** All webhooks of one sort, in the order of their configurations' names, as the source has them now. */
export class WebhookSource<Config extends Configuration> {
  private configurations: readonly object[] | undefined;
  private known: readonly ConfiguredWebhook<WebhookOf<Config>>[] = [];

  constructor(
    private readonly source: ConfigurationSource,
    private readonly resource: 'mutatingwebhookconfigurations' | 'validatingwebhookconfigurations',
  ) {}

  list(requested: ResourceInfo): readonly ConfiguredWebhook<WebhookOf<Config>>[] {
    if (this.source.exempts(requested)) return [];
    const configurations = this.source.objectsOf(this.resource);
    if (configurations === this.configurations) return this.known;
    this.configurations = configurations;
    this.known = configurations.flatMap(({ object }) => webhooksOf(object as Config));
    return this.known;
  }
}

function webhooksOf<Config extends Configuration>({ metadata, webhooks = [] }: Config) {
  return (webhooks as WebhookOf<Config>[]).map((webhook, index) => ({
    configuration: metadata.name,
    id: `${metadata.name}/${webhook.name}/${index}`,
    webhook,
  }));
}

/** A user's service with a webhook, which notes on each ServiceAccount the host that has admitted it. */
import { hostname } from 'node:os';
import { ServiceAccount } from 'orrery/api';
import { defineOperator, Webhook } from 'orrery/controller';
import { operatorService } from 'orrery/nest';

class Doorman {
  mutate({ metadata }) {
    metadata.labels = { ...metadata.labels, 'admitted-on': hostname() };
  }
}
Webhook({ for: ServiceAccount })(Doorman);

export default operatorService(defineOperator({ name: 'doorman', webhooks: [Doorman] }));

import { defineOperator } from 'orrery/controller';
import { operatorService } from 'orrery/nest';
import { WebsiteReconciler } from './reconciler.ts';
import { WebsiteSettings } from './settings.ts';

// For `orrery up --service dist/service.js`, in place of main.ts and the manifests.
export default operatorService(defineOperator({ name: 'website-operator', reconcilers: [WebsiteReconciler] }), {
  providers: [WebsiteSettings],
});

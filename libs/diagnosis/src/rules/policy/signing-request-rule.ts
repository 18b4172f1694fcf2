import { CertificateSigningRequest } from '@orrery/api/objects';
import { type DescribedRule, healthy, problem, ruleFor } from '../../engine/rule.ts';
import { conditionOf } from '../../engine/status.ts';
import { graceMs, problemAfter } from '../relations/grace-period.ts';
import { reportedText } from '../relations/reported-text.ts';

const finds = { problems: ['no approval', 'denial', 'failed or missing signing'] };

export const signingRequestRule: DescribedRule = ruleFor(CertificateSigningRequest, finds, (request, view) => {
  if (request.status?.certificate) return healthy('Issued', 'is issued');
  const failed = conditionOf(request, 'Failed');
  if (failed) return problem('SigningFailed', reportedText('could not be signed', failed));
  const denied = conditionOf(request, 'Denied');
  if (denied) return problem('Denied', reportedText('was denied', denied));
  const approved = conditionOf(request, 'Approved');
  if (!approved)
    return problemAfter(
      view,
      request.metadata.creationTimestamp,
      graceMs.operation,
    )('NotApproved', 'waits for approval');
  const text = `is approved, but the signer ${request.spec.signerName} has issued no certificate`;
  return problemAfter(view, approved.lastTransitionTime, graceMs.controller)('NotSigned', text, {
    fields: ['spec.signerName'],
  });
});

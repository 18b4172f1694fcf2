import type { Session } from '../../run/session.ts';
import type { Script, Suite } from '../../run/suite.ts';
import { compileExpressions } from './cel-compilation.ts';
import { evaluateExpressions } from './cel-evaluation.ts';
import { misconfigure } from './configurations.ts';
import { sendHeaderTexts } from './header-texts.ts';
import { matchRequests } from './matching.ts';
import { runMutatingPolicies } from './mutating-policies.ts';
import { referToParams } from './param-permissions.ts';
import { reinvokeMutators } from './reinvocation.ts';
import { observeReviews } from './reviews.ts';
import { Stage } from './stage.ts';
import { runValidatingPolicies } from './validating-policies.ts';
import { sendResponses } from './webhook-responses.ts';

/** Each topic with its number of scripts at scale 1. The first script of a topic runs at every scale, and has its hand-picked cases. */
const topics: Record<string, readonly [number, (stage: Stage, isFirst: boolean) => Promise<void>]> = {
  'mutating-policies': [4, runMutatingPolicies],
  'validating-policies': [4, runValidatingPolicies],
  reviews: [3, observeReviews],
  responses: [4, sendResponses],
  matching: [4, matchRequests],
  reinvocation: [2, reinvokeMutators],
  configurations: [0, misconfigure],
  'param-permissions': [0, referToParams],
  headers: [2, sendHeaderTexts],
  compilation: [4, compileExpressions],
  evaluation: [8, evaluateExpressions],
};

const runtimeConfig = 'admissionregistration.k8s.io/v1beta1=true';

export const admission: Suite = {
  name: 'admission',
  upstreamFlags: { 'feature-gates': 'MutatingAdmissionPolicy=true', 'runtime-config': runtimeConfig },
  apiServerSettings: { featureGates: { MutatingAdmissionPolicy: true }, runtimeConfig: [runtimeConfig] },
  scripts: (scale) =>
    Object.entries(topics).flatMap(([topic, [count, run]]) =>
      Array.from(
        { length: Math.max(1, Math.ceil(count * scale)) },
        (_, index): Script => ({
          name: `${topic}-${index}`,
          run: (session: Session) => Stage.use(session, (stage) => run(stage, index === 0)),
        }),
      ),
    ),
};

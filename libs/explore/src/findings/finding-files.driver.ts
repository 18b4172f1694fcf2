import { createHash } from 'node:crypto';
import { accessSync, constants, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { chosenVersion, kubernetesVersions, storedVersion } from '@orrery/api/basics';
import { checkValue, faultIds, faultSpellings } from '@orrery/chaos';
import { manifestsIn } from '@orrery/manifests';
import { field } from '@orrery/operator';
import { decodeText, errorMessage, plainLines } from '@orrery/runtime';
import { storyText } from '@orrery/testing/trials';
import { situationTexts, stepsWith, type TrialPlan } from '../plans/trial-plan.ts';
import { ExploreError, type Scenario, type Step } from '../scenario/scenario.ts';
import { AcceptedFindings } from './accepted-findings.ts';
import { type Failure, faultsOf, titleOf } from './failure.ts';
import { identitiesOf } from './identity.ts';
import type { SavedFailure } from './saved-finding.ts';

const chanceField = field.object({
  fault: field.enum(faultSpellings('explore')),
  step: field.integer({ minimum: 0 }),
  target: field.string(),
  occurrence: field.integer({ minimum: 0 }),
});
const objectField = field.object({ apiVersion: field.string(), kind: field.string(), metadata: field.json() });
const stepField = field.object({
  name: field.string(),
  action: field.enum(['patch']),
  objects: field.array(field.json()),
});
const editsField = field.object({
  object: objectField,
  field: field.string(),
  edits: field.array(
    field.object({ text: field.string(), spec: field.json().optional(), patch: field.json().optional() }),
  ),
});
const planField = field.object({
  name: field.string(),
  kubernetesVersion: field.enum([...kubernetesVersions]).optional(),
  steps: field.array(field.string()),
  chances: field.array(chanceField),
  field: editsField.optional(),
  update: field.object({ after: field.integer({ minimum: 0 }), steps: field.array(stepField) }).optional(),
  situation: field.object({ kind: field.enum(Object.keys(situationTexts)), object: objectField }).optional(),
});

const digestLength = 6;

/** For git: the files of findings, but not the user's beside them. The operator's log is not redacted, and a report quotes it. */
export const findingPatterns = ['txt', 'json', 'orrery', 'log'].map(
  (type) => `/*-${'[0-9a-f]'.repeat(digestLength)}.${type}`,
);

/** The directory of `--output`: a report, a plan, a recording and the operator's log for each finding. */
export class FindingFiles {
  constructor(
    private readonly directory: string,
    private readonly scenario: Pick<Scenario, 'steps' | 'kubernetesVersion'>,
    private readonly commands: { replay(plan: string): string; dashboard(recording: string): string },
  ) {}

  /** Before any trial, so that no finding is lost to a wrong path. */
  prepare(): void {
    mkdirSync(this.directory, { recursive: true });
    accessSync(this.directory, constants.W_OK);
  }

  /** Overwrites the files of `replaced`. */
  save(failure: Failure, replaced?: SavedFailure): SavedFailure {
    const { outcome, finding } = failure;
    const { name, to, chances, field, update, situation } = failure.plan;
    const stem = replaced?.plan.replace(/\.json$/, '') ?? this.stemOf(failure);
    const [report, plan, recording, log] = [`${stem}.txt`, `${stem}.json`, `${stem}.orrery`, `${stem}.log`];
    const title = titleOf(failure);
    const commands = `Log:     ${log}\nReplay:  ${this.commands.replay(plan)}\nInspect: ${this.commands.dashboard(recording)}`;
    const problems = outcome.problems?.length
      ? [['Failing or waiting at the end:', ...outcome.problems].join('\n  ')]
      : [];
    const story = plainLines(storyText(title, outcome.lines, finding.detail, ...problems, commands));
    const kubernetesVersion = chosenVersion(this.scenario);
    const steps = stepsWith(this.scenario.steps, update)
      .slice(0, to + 1)
      .map((step) => step.name);
    writeFileSync(
      plan,
      `${JSON.stringify({ name, kubernetesVersion, steps, chances, field, update, situation }, undefined, 2)}\n`,
    );
    writeFileSync(report, `${story}\n`);
    writeFileSync(log, outcome.log, { mode: 0o600 });
    if (outcome.recording) writeFileSync(recording, outcome.recording, { mode: 0o600 });
    return {
      headline: finding.headline,
      title,
      faults: faultsOf(failure.plan),
      story,
      report,
      plan,
      recording,
      log,
    };
  }

  private stemOf(failure: Failure): string {
    const { headline } = failure.finding;
    const words =
      headline
        .toLowerCase()
        .replace(/^the /, '')
        .match(/[a-z0-9]+/g) ?? [];
    const digest = createHash('sha256')
      .update([headline, ...identitiesOf(failure)].join('\n'))
      .digest('hex')
      .slice(0, digestLength);
    return join(this.directory, `${words.slice(0, 4).join('-').slice(0, 60)}-${digest}`);
  }
}

/** None without a path. Throws `ExploreError`. */
export function readAcceptedFindings(path: string | undefined): AcceptedFindings {
  try {
    return new AcceptedFindings(path === undefined ? '' : decodeText(readFileSync(path)));
  } catch (error) {
    throw new ExploreError(`the accepted findings in ${path} cannot be read: ${errorMessage(error)}`);
  }
}

/** Throws `ExploreError`. */
export function readPlan(path: string, steps: readonly Step[]): TrialPlan & Pick<Scenario, 'kubernetesVersion'> {
  try {
    const saved = JSON.parse(decodeText(readFileSync(path))) as TrialPlan & {
      steps: string[];
      kubernetesVersion?: string;
    };
    checkValue(planField, saved, 'plan');
    if (saved.steps.some((name, index) => name !== stepsWith(steps, saved.update)[index]?.name))
      throw new Error(`it was found with other steps: ${saved.steps.join(', ')}`);
    for (const object of saved.update?.steps.flatMap(({ objects }) => objects) ?? [])
      manifestsIn(object, 'plan.update');
    const chances = saved.chances.flatMap((one) => faultIds('explore', one.fault).map((fault) => ({ ...one, fault })));
    return { ...saved, kubernetesVersion: storedVersion(saved), chances, from: 0, to: saved.steps.length - 1 };
  } catch (error) {
    throw new ExploreError(`${path} cannot be replayed: ${errorMessage(error)}`);
  }
}

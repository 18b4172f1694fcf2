/** Unwinds a trial that has a finding. */
export class TrialOver extends Error {}

/** Unwinds one that had left out a comparison before, which the finding does not make up for. */
export class UnjudgedTrialOver extends TrialOver {}

/** Awaits the rest of a part of a trial. If the trial ends meanwhile, the part cannot return that it is unjudged, so the error says it. */
export async function keepingUnjudged<T>(remainder: Promise<T>, isUnjudged: () => boolean): Promise<T> {
  try {
    return await remainder;
  } catch (error) {
    throw error instanceof TrialOver && isUnjudged() ? new UnjudgedTrialOver() : error;
  }
}

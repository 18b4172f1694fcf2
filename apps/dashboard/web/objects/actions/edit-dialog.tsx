import { useEffect, useRef, useState } from 'preact/hooks';
import type { EditResult, Problem, ShownObject } from '../../../src/objects/protocol.ts';
import { call, problemOf } from '../../connection/index.ts';
import { countText, Dialog, toast } from '../../design/index.ts';
import { addressOf } from '../links.ts';
import { yamlText } from '../yaml-lines.ts';
import type { DialogProps } from './action-dialog.tsx';
import { showDiff, showEditor } from './code-mirror.ts';
import { ProblemNote } from './problem-note.tsx';

/** Without what the server changes by itself. */
function editable(object: ShownObject): string {
  return yamlText({
    ...object,
    metadata: { ...object.metadata, generation: undefined },
    status: undefined,
  } as ShownObject);
}

/** An edit that is not applied yet. It is kept for the browser's tab, so that it outlasts a closed dialog and a reload. */
interface Draft {
  readonly original: string;
  readonly edited: string;
}

/** Edit, review the result of a dry run, apply. */
export function EditDialog({ target, object, latest, state, onClose }: DialogProps) {
  const draftKey = `edit ${object.metadata.uid}`;
  const [draft] = useState<Draft | null>(() => JSON.parse(sessionStorage.getItem(draftKey) ?? 'null'));
  const [original, setOriginal] = useState(() => draft?.original ?? editable(object));
  const [edited, setEdited] = useState(draft?.edited ?? original);
  const [overrides, setOverrides] = useState<readonly string[]>([]);
  const [review, setReview] = useState<EditResult & { readonly edited: string }>();
  const [problem, setProblem] = useState<Problem>();
  const [isBusy, setBusy] = useState(false);
  const isChanged = edited !== original;

  const isSecret = state.kind.id === 'secrets';
  // The values that the user types into a Secret are stored nowhere.
  useEffect(() => {
    if (isChanged && !isSecret) sessionStorage.setItem(draftKey, JSON.stringify({ original, edited }));
    else sessionStorage.removeItem(draftKey);
  }, [original, edited]);
  const discard = () => {
    sessionStorage.removeItem(draftKey);
    onClose();
  };

  const submit = async (kept = overrides) => {
    if (isBusy || !isChanged) return;
    // What is applied is what was reviewed, even if the user typed on during the dry run.
    setBusy(true);
    const request = {
      ...addressOf(target),
      original,
      edited: review?.edited ?? edited,
      overrides: kept,
      dryRun: review === undefined,
    };
    const outcome = await call('objects.edit', request).catch((error) => ({ problem: problemOf(error) }));
    setBusy(false);
    setProblem(outcome.problem);
    if (outcome.problem?.reason === 'unavailable') return;
    if (outcome.problem || request.dryRun) setReview(outcome.problem ? undefined : { ...outcome.value, edited });
    else {
      toast(`Applied your changes to ${target.name}.`);
      discard();
    }
  };
  const restart = () => {
    setOriginal(editable(latest));
    setEdited(editable(latest));
    setOverrides([]);
    setProblem(undefined);
  };
  const keepMine = () => {
    const kept = [...overrides, ...(problem?.causes ?? []).map(({ field }) => field)];
    setOverrides(kept);
    void submit(kept);
  };
  const hint = review
    ? `Dry run: ${countText(review.fields.length, 'field')} would change, after defaults and admission.`
    : `${draft && isChanged ? 'This is your unfinished edit; Cancel discards it. ' : ''}Only the fields that you change are written.${isSecret ? ' Masked values stay; set new ones under stringData.' : ''}`;
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: Escape must not discard an edit
    <div onKeyDown={(event) => event.key === 'Escape' && isChanged && event.preventDefault()}>
      <Dialog wide title={`${review ? 'Review' : 'Edit'} ${state.kind.kind} ${target.name}`} onClose={onClose}>
        <Editor
          key={original}
          text={edited}
          isHidden={review !== undefined}
          onChange={setEdited}
          onSubmit={() => submit()}
        />
        {review && <Diff result={review} />}
        {review && isSecret && (
          <p>
            The diff cannot show masked values. These fields change: <code>{review.fields.join(', ')}</code>
          </p>
        )}
        {problem && (
          <ProblemNote problem={problem}>
            {problem.reason === 'conflict' && problem.causes && (
              <button type="button" class="button" onClick={keepMine}>
                Keep my values
              </button>
            )}
            {problem.reason === 'conflict' && (
              <button type="button" class="button" onClick={restart}>
                Discard my changes and load the newest version
              </button>
            )}
          </ProblemNote>
        )}
        <div class="row">
          <span class="muted spacer">{hint}</span>
          <button type="button" class="button" onClick={review ? () => setReview(undefined) : discard}>
            {review ? 'Back' : 'Cancel'}
          </button>
          <button type="button" class="button primary" disabled={isBusy || !isChanged} onClick={() => submit()}>
            {review ? 'Apply' : 'Review changes'}
          </button>
        </div>
      </Dialog>
    </div>
  );
}

function Editor(props: { text: string; isHidden: boolean; onChange(text: string): void; onSubmit(): void }) {
  const host = useRef<HTMLDivElement>(null);
  const current = useRef(props);
  current.current = props;
  useEffect(
    () =>
      host.current ? showEditor(host.current, props.text, props.onChange, () => current.current.onSubmit()) : undefined,
    [],
  );
  return <div ref={host} class="objects-editor" hidden={props.isHidden} />;
}

function Diff({ result: { before, after } }: { readonly result: EditResult }) {
  const host = useRef<HTMLDivElement>(null);
  useEffect(() => (host.current ? showDiff(host.current, editable(before), editable(after)) : undefined), [after]);
  return <div ref={host} class="objects-editor" />;
}

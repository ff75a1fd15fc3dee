import { Note } from "../shared/controls";
import type { CountProps } from "../shared/count-controls";
import { figure, fill } from "../shared/text";
import type { Counted, TableProps } from "./model";
import type { DataColumn } from "./protocol";

/** The names by which columns are counted. As in a row's JSON, a repeated name also has the column's number. */
export function listColumnNames(columns: readonly DataColumn[]): readonly string[] {
  const names = new Set<string>();
  for (const [index, { name }] of columns.entries()) names.add(names.has(name) ? `${name} (${index + 1})` : name);
  return [...names];
}

export const toCountProps = ({ model, state, frame }: TableProps): CountProps => ({
  count: state.counting,
  words: frame.words,
  onChange: (next) => model.count(next),
});

/** How far the count has come, with a button that stops or repeats it. */
export function CountLine({ model, state: { counted, known, isComplete }, frame: { words, locale } }: TableProps) {
  if (counted?.invalid || (counted?.spark && counted.state !== "done")) return null;
  const { view, read = 0, state = "counting" } = counted ?? {};
  const progress = fill(
    read === 1 && known === 1 ? words.readOne : isComplete ? words.readOf : words.read,
    figure(read, locale),
    figure(known, locale),
  );
  return (
    <p class="tools count-line" role="status" aria-busy={state === "counting"}>
      <strong>{view?.summary ?? words.counting}</strong>
      {state === "done" ? null : <span class="muted">{`· ${progress}`}</span>}
      {state === "counting" && isComplete && known ? <progress value={read / known} aria-label={progress} /> : null}
      {state === "counting" ? (
        <button type="button" class="link" onClick={() => model.send({ type: "stopCount" })}>
          {words.stop}
        </button>
      ) : null}
      {state === "stopped" ? (
        <button type="button" class="link" onClick={() => model.countAgain()}>
          {words.countAgain}
        </button>
      ) : null}
    </p>
  );
}

/** Why nothing is counted, or which rows the groups lack. */
export const CountNotes = ({
  counted: { invalid, hint, warning },
}: {
  readonly counted: Pick<Counted, "invalid" | "hint" | "warning">;
}) => (
  <>
    <Note icon="error" content={invalid} />
    <Note icon="info" content={hint} />
    <Note icon="warning" content={warning} />
  </>
);

import { useState } from "preact/hooks";
import { Icon } from "../shared/icons";
import { figure, fill } from "../shared/text";
import { moment } from "./format";
import { usePanel } from "./hooks";
import type { Status } from "./protocol/messages";
import type { Sentence } from "./protocol/sections";
import { TrailingLink } from "./trailing-link";

interface ProblemStripProps {
  readonly status: Status;
  /** of what is shown below */
  readonly takenAt?: number;
  readonly onRetry: () => void;
  readonly onAction: (action: string, row: string) => void;
}

const TONES: Partial<Record<Status["state"], string>> = { failed: "error", notRunning: "info", waiting: "info" };

/** The failure of the last refresh. The element is always present, so that screen readers announce its content. */
export function ProblemStrip({ status: { problem, state }, takenAt, onRetry, onAction }: ProblemStripProps) {
  const panel = usePanel();
  const { words } = panel;
  const tone = TONES[state] ?? "warning";
  return (
    <div role="status" class="strips">
      {problem ? (
        <div class={`strip strip-${tone}`}>
          <Icon name={tone} />
          <p>
            <strong>{problem.what}</strong> {problem.why} {problem.fix}{" "}
            {takenAt === undefined ? null : fill(words.lastGood, moment(takenAt, panel, Date.now()))}
            <TrailingLink link={problem.link} onAction={onAction} />
          </p>
          <button type="button" class="button" onClick={onRetry}>
            {words.retry}
          </button>
        </div>
      ) : null}
    </div>
  );
}

export const NoteStrip = ({ note }: { readonly note: string | undefined }) =>
  note ? (
    <div class="strip muted">
      <Icon name="info" />
      <p>{note}</p>
    </div>
  ) : null;

interface MissingStripProps {
  readonly missing: readonly Sentence[];
  readonly onAction: (action: string, row: string) => void;
}

/** How many parts of the data are missing, with the first one, and on request all. */
export function MissingStrip({ missing, onAction }: MissingStripProps) {
  const { words, locale } = usePanel();
  const [open, setOpen] = useState(false);
  if (missing.length === 0) return null;
  return (
    <div class="strip strip-warning">
      <Icon name="warning" />
      <div class={open ? undefined : "first-warning"}>
        <button type="button" class="link" aria-expanded={open} onClick={() => setOpen(!open)}>
          <Icon name={open ? "chevron-down" : "chevron-right"} />
          {fill(missing.length === 1 ? words.oneWarning : words.warnings, figure(missing.length, locale))}
        </button>
        {open ? (
          <ul>
            {missing.map(({ text, link }) => (
              <li key={text}>
                {text}
                <TrailingLink link={link} onAction={onAction} />
              </li>
            ))}
          </ul>
        ) : (
          <>
            <span class="text">{missing[0]?.text}</span>
            <TrailingLink link={missing[0]?.link} onAction={onAction} />
          </>
        )}
      </div>
    </div>
  );
}

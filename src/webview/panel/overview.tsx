import { Icon } from "../shared/controls";
import { visibleText } from "../shared/text";
import { usePanel } from "./hooks";
import type { PanelModel } from "./model";
import type { Choices, Overview, Selector } from "./protocol";

interface OverviewProps {
  readonly model: PanelModel;
  readonly overview: Overview;
  readonly chosen: Choices["facets"];
}

/** What stands above the table: a note, the findings, and the totals of the groups. */
export function OverviewSection({ model, overview, chosen }: OverviewProps) {
  const { note, findings, verdict, totals, moreTotals, button } = overview;
  const { words, actions } = usePanel();
  const act = (action: string, row: string) => model.post({ type: "action", action, row });
  // A selector replaces all other choices, so that the table shows exactly its rows. A second press shows all again.
  const toToggle = ({ facet, value }: Selector) => {
    const isPressed = chosen[facet]?.includes(value) ?? false;
    const onClick = () => model.choose({ filter: "", open: undefined, facets: isPressed ? {} : { [facet]: [value] } });
    return { type: "button", "aria-pressed": isPressed, onClick } as const;
  };
  return (
    <div class="overview">
      <p class="muted">{note}</p>
      {button ? (
        <button type="button" class="button" onClick={() => act(button.id, "")}>
          {button.label}
        </button>
      ) : null}
      {findings.length ? (
        <ul class="findings" aria-label={words.findings}>
          {findings.map((finding) => (
            <li key={finding.value}>
              <button class="finding" title={`${finding.fix}\n${words.showRows}`} {...toToggle(finding)}>
                <Icon name={finding.tone} />
                <span>{finding.label}</span>
              </button>
              {finding.actions.map((id) => (
                <button key={id} type="button" class="link" onClick={() => act(id, finding.value)}>
                  {actions.get(id)?.label}
                </button>
              ))}
            </li>
          ))}
        </ul>
      ) : null}
      {verdict ? (
        <p class="verdict">
          <Icon name={verdict.tone ?? "clock"} />
          {verdict.text}
        </p>
      ) : null}
      {totals.length ? (
        <ul class="totals" aria-label={words.totals}>
          {totals.map((total) => (
            <li key={total.value}>
              <button title={total.title} class={total.tone === "muted" ? "muted" : undefined} {...toToggle(total)}>
                <span class="text">{visibleText(total.label)}</span> <strong>{total.counts}</strong>
              </button>
            </li>
          ))}
          {moreTotals ? <li class="muted">{moreTotals}</li> : null}
        </ul>
      ) : null}
    </div>
  );
}

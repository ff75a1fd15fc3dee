import { IconButton } from "../shared/controls";
import { Icon } from "../shared/icons";
import { fill, visibleText } from "../shared/text";
import { usePanel } from "./hooks";
import type { PanelModel } from "./model";
import type { Differences, Overview, Selector } from "./protocol/overview";
import { OPEN_RULE, type Sentence } from "./protocol/sections";

interface OverviewProps {
  readonly model: PanelModel;
  readonly overview: Overview;
}

function Remark({ text, tone, note }: Sentence) {
  return (
    <div class="verdict">
      <Icon name={tone ?? "clock"} />
      {note ? (
        <details>
          <summary>{text}</summary>
          {note}
        </details>
      ) : (
        text
      )}
    </div>
  );
}

/** What stands above the table: a note, the findings, and the totals of the groups. */
export function OverviewSection({ model, overview }: OverviewProps) {
  const chosen = model.state.choices.facets;
  const { note, help, links, findings, verdict, evidence, differences, totals, moreTotals, button } = overview;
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
      <p class="places">
        <span class={button ? "muted" : "muted text"} title={help}>
          {note}
        </span>
        {links?.map(({ id, label, title }) => (
          <button key={id} type="button" class="link after-text" title={title} onClick={() => act(id, "")}>
            {label}
          </button>
        ))}
      </p>
      {button ? (
        <button type="button" class="button" onClick={() => act(button.id, "")}>
          {button.label}
        </button>
      ) : null}
      {findings.length ? (
        <ul class="findings" aria-label={words.findings}>
          {findings.map(({ rule, ...finding }) => (
            <li key={finding.value} class={`finding-${finding.tone}`}>
              <button class="finding" title={`${finding.label}\n${finding.help}`} {...toToggle(finding)}>
                <Icon name={finding.tone} />
                <span class="sentence">
                  {finding.tag ? <span class="finding-tag">{finding.tag}</span> : null} {finding.label}
                  <span class="help">{finding.help}</span>
                </span>
              </button>
              {finding.actions.map((id) => (
                <IconButton
                  key={id}
                  icon={actions.get(id)?.icon ?? ""}
                  label={actions.get(id)?.label ?? ""}
                  onPress={() => act(id, finding.value)}
                />
              ))}
              {rule ? (
                <IconButton icon="book" label={fill(words.openRule, rule)} onPress={() => act(OPEN_RULE, rule)} />
              ) : null}
            </li>
          ))}
        </ul>
      ) : null}
      {verdict ? <Remark {...verdict} /> : null}
      {evidence ? <Remark {...evidence} /> : null}
      {differences ? <DifferenceList differences={differences} toToggle={toToggle} act={act} /> : null}
      {totals.length ? (
        <ul
          class="totals"
          aria-label={words.totals}
          onWheel={({ currentTarget, deltaY }) => currentTarget.scrollBy(deltaY, 0)}
        >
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

interface DifferenceProps {
  readonly differences: Differences;
  toToggle(selector: Selector): { readonly "aria-pressed": boolean; onClick(): void };
  act(action: string, row: string): void;
}

function DifferenceList({ differences: { heading, help, link, lines }, toToggle, act }: DifferenceProps) {
  return (
    <div class="differences">
      <p>
        <span class={lines.length ? undefined : "muted"} title={help}>
          {heading}
        </span>
        <button type="button" class="link after-text" title={link.title} onClick={() => act(link.id, "")}>
          {link.label}
        </button>
      </p>
      {lines.length ? (
        <ul aria-label={heading}>
          {lines.map((line) => {
            const content = (
              <>
                <span class="muted">{visibleText(line.place)}</span>
                <strong>{visibleText(line.label)}</strong> {line.text}
              </>
            );
            return (
              <li key={line.value}>
                {line.hasRows ? <button {...toToggle(line)}>{content}</button> : <span>{content}</span>}
              </li>
            );
          })}
        </ul>
      ) : null}
    </div>
  );
}

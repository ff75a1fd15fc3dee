import { Icon } from "../shared/icons";
import { MoreButton } from "../shared/menu";
import { fill, visibleText } from "../shared/text";
import { FlowView } from "./flow";
import { usePanel } from "./hooks";
import type { PanelModel } from "./model";
import type { Block, Card, Overview, OverviewLine, Selector } from "./protocol/overview";
import { OPEN_RULE, type Sentence } from "./protocol/sections";
import { Tiles } from "./tiles";

interface Handlers {
  readonly onAction: (action: string, row: string) => void;
  readonly onShow: (selector: Selector) => void;
}

interface OverviewProps {
  readonly model: PanelModel;
  readonly overview: Overview;
}

/** A Summary tab, or the Overview of a profile. No block scrolls by itself, so that none can hide a line. */
export function OverviewSection({ model, overview }: OverviewProps) {
  const handlers: Handlers = {
    onAction: (action, row) => model.post({ type: "action", action, row }),
    onShow({ tab, facet, value }) {
      // The pressed button disappears, so the keyboard continues at the tab that replaces this one.
      document.querySelector<HTMLElement>('[role="tab"][aria-selected="false"]')?.focus();
      model.choose({ tab, filter: "", open: undefined, facets: { [facet]: [value] } });
    },
  };
  return (
    <div class={overview.isWholePage ? "overview whole-page" : "overview"}>
      {overview.blocks.map((block) => (
        <BlockView key={block.id} block={block} {...handlers} />
      ))}
    </div>
  );
}

function BlockView({ block, ...handlers }: Handlers & { readonly block: Block }) {
  const { id, title, help, link, cards, table, flows, tiles, remarks } = block;
  return (
    <div class={`block block-${id}`}>
      {title ? (
        <div class="block-head">
          <h2 title={help}>{title}</h2>
          {link ? (
            <button type="button" class="link" title={link.title} onClick={() => handlers.onAction(link.id, "")}>
              {link.label}
            </button>
          ) : null}
        </div>
      ) : null}
      {cards?.length ? (
        <ul class="block-box" aria-label={title}>
          {cards.map((card) => (
            <CardView key={card.id} card={card} {...handlers} />
          ))}
        </ul>
      ) : null}
      {table?.lines.length ? (
        <table class="block-box" aria-label={title}>
          <thead>
            <tr>
              {table.columns.map((label) => (
                <th key={label} scope="col">
                  {label}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {table.lines.map((line) => (
              <LineView key={line.id} line={line} {...handlers} />
            ))}
          </tbody>
        </table>
      ) : null}
      {flows?.map((flow) => (
        <FlowView key={flow.id} flow={flow} onAction={handlers.onAction} />
      ))}
      {tiles ? <Tiles tiles={tiles} onAction={handlers.onAction} /> : null}
      {remarks?.map((remark) => (
        <Remark key={remark.link ? remark.link.action + remark.link.row : remark.text} remark={remark} {...handlers} />
      ))}
    </div>
  );
}

/** A sentence that unfolds its note, if it has one. */
function Statement({ tag, subject, text, note }: Pick<Card, "tag" | "subject" | "text" | "note">) {
  const content = (
    <>
      {tag ? <span class="block-tag">{tag}</span> : null}
      {subject ? <b>{visibleText(subject)}</b> : null} {text}
    </>
  );
  if (!note) return <p class="statement">{content}</p>;
  return (
    <details class="statement">
      <summary title={note}>
        {content}
        <Icon name="chevron-down" />
      </summary>
      <p>{note}</p>
    </details>
  );
}

function CardView({ card, onAction, onShow }: Handlers & { readonly card: Card }) {
  const { words, actions } = usePanel();
  const { id, tone, rule, show } = card;
  const items = [
    ...(card.actions ?? [])
      .flatMap((action) => actions.get(action) ?? [])
      .map((action) => ({ ...action, onPick: () => onAction(action.id, id) })),
    ...(rule
      ? [{ id: OPEN_RULE, icon: "book", label: fill(words.openRule, rule), onPick: () => onAction(OPEN_RULE, rule) }]
      : []),
  ];
  return (
    <li class="block-card">
      <Icon name={tone} />
      <Statement {...card} />
      {show ? (
        <button type="button" class="block-button" aria-description={card.text} onClick={() => onShow(show)}>
          {show.label}
        </button>
      ) : null}
      {card.buttons?.map(({ label, action, row }) => (
        <button
          key={action}
          type="button"
          class="block-button"
          aria-description={card.subject}
          onClick={() => onAction(action, row)}
        >
          {label}
        </button>
      ))}
      {items.length ? <MoreButton label={words.more} items={items} /> : null}
    </li>
  );
}

function LineView({ line, onAction, onShow }: Handlers & { readonly line: OverviewLine }) {
  const { id, name, aspect, place, values, isMuted, show, link } = line;
  const subject = (
    <>
      <span class="block-name">{visibleText(name)}</span> {aspect}
    </>
  );
  return (
    <tr class={isMuted ? "muted" : undefined}>
      <th scope="row">
        {show ? (
          <button type="button" onClick={() => onShow(show)}>
            {subject}
          </button>
        ) : (
          <span>{subject}</span>
        )}{" "}
        <span class="block-place">{visibleText(place)}</span>
      </th>
      {values.map((value, column) => (
        <td key={`column ${column + 1}`}>{value}</td>
      ))}
      {link ? (
        <td>
          <button type="button" class="link" aria-description={name} onClick={() => onAction(link.id, id)}>
            {link.label}
          </button>
        </td>
      ) : null}
    </tr>
  );
}

function Remark({ remark, onAction }: Handlers & { readonly remark: Sentence }) {
  const { tone, link } = remark;
  return (
    <div class="block-remark">
      {tone ? <Icon name={tone} /> : null}
      <Statement {...remark} />
      {link ? (
        <button type="button" class="link" onClick={() => onAction(link.action, link.row)}>
          {link.label}
        </button>
      ) : null}
    </div>
  );
}

import type { ComponentChildren, RefObject } from "preact";
import { useId, useMemo, useRef, useState } from "preact/hooks";
import { Code } from "../shared/code";
import { Folding, hasIcon, Icon, IconButton, Skeleton } from "../shared/controls";
import { highlightText } from "../shared/marks";
import { figure, fill, visibleLines, visibleText } from "../shared/text";
import { Legend, Shapes } from "./cell";
import { ChartSection } from "./chart";
import { DiagramSection } from "./diagram";
import { moment } from "./format";
import { usePanel } from "./hooks";
import { buildLines, cellText } from "./lines";
import type { DetailsMessage } from "./model";
import { OPEN_RULE, type Section, type Sentence, type TimelineEvent } from "./protocol/sections";
import type { Row, Sort } from "./protocol/table";
import { Table } from "./table";

interface DetailsProps {
  /** the draggable edge */
  readonly sash: ComponentChildren;
  /** absent if the row no longer exists or has not arrived yet */
  readonly row: Row | undefined;
  readonly message: DetailsMessage | undefined;
  readonly theme: number;
  readonly onClose: () => void;
  readonly onAction: (action: string, row: string) => void;
}

export function Details({ sash, row, message, theme, onClose, onAction }: DetailsProps) {
  const { words } = usePanel();
  const scroller = useRef<HTMLDivElement>(null);
  const title = message?.title ?? cellText(Object.values(row?.cells ?? {})[0]);
  return (
    <section class="details" aria-label={words.details}>
      {sash}
      <div class="details-head">
        <h2 class="text" title={title}>
          {visibleText(title)}
        </h2>
        <IconButton icon="close" label={words.close} onPress={onClose} />
      </div>
      {message?.actions.length ? <ActionBar ids={message.actions} onPress={(id) => onAction(id, message.row)} /> : null}
      <div class="scroller" ref={scroller}>
        <div class="sections">
          {message ? (
            message.sections.map((section) => (
              <SectionView key={section.id} section={section} scroller={scroller} theme={theme} onAction={onAction} />
            ))
          ) : (
            <Skeleton rows={8}>{row ? words.waiting : undefined}</Skeleton>
          )}
        </div>
      </div>
    </section>
  );
}

/** More labels than these do not fit in one line beside the table. */
const MAX_LABELS = 3;

function ActionBar({ ids, onPress }: { readonly ids: readonly string[]; readonly onPress: (id: string) => void }) {
  const { actions } = usePanel();
  const offered = ids.flatMap((id) => actions.get(id) ?? []);
  const labels = offered.length > MAX_LABELS ? MAX_LABELS - 1 : MAX_LABELS;
  return (
    <div class="details-actions">
      {offered.map(({ id, icon = "", label, hasLabel }, at) =>
        at >= labels && !hasLabel && hasIcon(icon) ? (
          <IconButton key={id} icon={icon} label={label} onPress={() => onPress(id)} />
        ) : (
          <button key={id} type="button" class="text-button" onClick={() => onPress(id)}>
            {hasIcon(icon) ? <Icon name={icon} /> : null}
            {label}
          </button>
        ),
      )}
    </div>
  );
}

interface SectionProps {
  readonly section: Section;
  readonly scroller: RefObject<HTMLElement | null>;
  readonly theme: number;
  readonly onAction: (action: string, row: string) => void;
}

function SectionView({ section, scroller, theme, onAction }: SectionProps) {
  const { highlight } = usePanel();
  switch (section.kind) {
    case "cause":
      return <Sentences lines={[section]} onAction={onAction} />;
    case "sentences":
      return (
        <Folding title={section.title} collapsed={section.collapsed}>
          <Sentences lines={section.lines} onAction={onAction} />
        </Folding>
      );
    case "facts":
      return (
        <Folding title={section.title}>
          <dl class="facts">
            {section.facts.map(({ label, value }) => (
              <div key={label}>
                <dt>{label}</dt>
                <dd>{highlightText(visibleText(value), section.showsMatches ? highlight : undefined)}</dd>
              </div>
            ))}
          </dl>
        </Folding>
      );
    case "counts":
      return <Counts section={section} onAction={onAction} />;
    case "code":
      return (
        <Folding title={section.title} collapsed={section.collapsed}>
          {section.links ? (
            <LinkedCode section={section} onAction={onAction} />
          ) : (
            <Code code={section.code} isJson={section.isJson} highlight={highlight} />
          )}
        </Folding>
      );
    case "table":
      return <TableSection section={section} scroller={scroller} onAction={onAction} />;
    case "chart":
      return <ChartSection section={section} scroller={scroller} theme={theme} />;
    case "diagram":
      return <DiagramSection section={section} />;
    case "timeline":
      return (
        <Folding title={section.title}>
          {section.note ? <p class="muted">{section.note}</p> : null}
          <Timeline events={section.events} />
        </Folding>
      );
  }
}

type PropsOf<Kind> = { readonly section: Extract<Section, { kind: Kind }> } & Pick<SectionProps, "onAction">;

const Counts = ({ section: { counts, row }, onAction }: PropsOf<"counts">) => (
  <div class="section counts">
    {counts.map(({ label, value, link, isSelected = false }) =>
      link ? (
        <button key={label} type="button" aria-pressed={isSelected} onClick={() => onAction(link, row)}>
          <span class="muted">{label}</span> <span class="link">{value}</span>
        </button>
      ) : (
        <div key={label}>
          <span class="muted">{label}</span> <span>{value}</span>
        </div>
      ),
    )}
  </div>
);

const LinkedCode = ({ section: { code, links = [] }, onAction }: PropsOf<"code">) => (
  <pre class="code">
    {links.flatMap(({ from, to, action, row }, at) => [
      visibleLines(code.slice(links[at - 1]?.to ?? 0, from)),
      <button key={from} type="button" class="link" onClick={() => onAction(action, row)}>
        {visibleText(code.slice(from, to))}
      </button>,
    ])}
    {visibleLines(code.slice(links.at(-1)?.to ?? 0))}
  </pre>
);

const Sentences = ({ lines, onAction }: { readonly lines: readonly Sentence[] } & Pick<SectionProps, "onAction">) => (
  <ul class="sentences">
    {lines.map(({ text, tone, note, rules, link }, index) => (
      // Sentences change from one refresh to the next, so their index is the key.
      <li key={`${index + 1}`} class={tone ? "toned" : ""}>
        {tone ? <Icon name={tone} /> : null}
        <span>
          {text}
          {note || rules || link ? (
            <span class={note ? "sentence-note muted" : undefined}>
              {note}{" "}
              {rules?.map((rule) => (
                <RuleLink key={rule} rule={rule} onAction={onAction} />
              ))}{" "}
              {link ? (
                <button type="button" class="link" onClick={() => onAction(link.action, link.row)}>
                  {link.label}
                </button>
              ) : null}
            </span>
          ) : null}
        </span>
      </li>
    ))}
  </ul>
);

function RuleLink({ rule, onAction }: { readonly rule: string } & Pick<SectionProps, "onAction">) {
  const { words } = usePanel();
  return (
    <button
      type="button"
      class="link rule-link"
      title={fill(words.openRule, rule)}
      onClick={() => onAction(OPEN_RULE, rule)}
    >
      <Icon name="book" />
      {rule}
    </button>
  );
}

function Timeline({ events }: { readonly events: readonly TimelineEvent[] }) {
  const panel = usePanel();
  const now = Date.now();
  return (
    <ol class="timeline">
      {events.map(({ at, text, tone = "muted" }, index) => (
        <li key={`${at} ${index + 1}`}>
          <time dateTime={new Date(at).toISOString()}>{moment(at, panel, now)}</time>
          <Icon name={tone} />
          <span>{text}</span>
        </li>
      ))}
    </ol>
  );
}

interface TableSectionProps {
  readonly section: Extract<Section, { kind: "table" }>;
  readonly scroller: RefObject<HTMLElement | null>;
  readonly onAction: (action: string, row: string) => void;
}

/** tables with more rows have their own filter, and start collapsed if they are trees */
const FEW = 40;

function TableSection({ section, scroller, onAction }: TableSectionProps) {
  const { words, locale } = usePanel();
  const id = useId();
  const [sort, setSort] = useState<Sort>();
  const [filter, setFilter] = useState("");
  const [folds, setFolds] = useState<ReadonlyMap<string, boolean>>(new Map());
  const { title, columns, rows, empty, selected, pager, buttons } = section;
  // Parent rows are not counted: 12 partitions of 2 topics are 12.
  const parts = useMemo(() => {
    const holders = new Set(rows.map(({ parent }) => parent));
    return rows.filter((row) => !holders.has(row.id)).length;
  }, [rows]);
  const many = rows.length > FEW;
  const shapes = useRef(new Shapes()).current.learn(rows, columns);
  const lines = useMemo(
    () => buildLines(rows, { sort, locale, filter, isOpen: (row) => folds.get(row) ?? !many }),
    [rows, sort, locale, filter, folds, many],
  );
  const tools = (
    <>
      <span class="muted">{pager?.range ?? figure(parts, locale)}</span>
      {pager?.links.map(({ label, action, row }) => (
        <button key={action} type="button" class="link" onClick={() => onAction(action, row)}>
          {label}
        </button>
      ))}
      {many || filter ? (
        <input
          type="text"
          class="small-filter"
          spellcheck={false}
          placeholder={words.filter}
          aria-label={`${words.filter}: ${title}`}
          value={filter}
          onInput={(event) => setFilter(event.currentTarget.value)}
        />
      ) : null}
    </>
  );
  return (
    <Folding title={title} tools={tools}>
      {buttons?.length ? (
        <div class="table-buttons">
          {buttons.map(({ label, icon, action, row }) => (
            <button key={`${action} ${row}`} type="button" class="text-button" onClick={() => onAction(action, row)}>
              <Icon name={icon} />
              {label}
            </button>
          ))}
        </div>
      ) : null}
      <Table
        id={id}
        label={title}
        columns={columns}
        lines={lines}
        scroller={scroller}
        shapes={shapes}
        sort={sort}
        open={selected}
        onSort={setSort}
        onFold={(row, open) => setFolds(new Map(folds).set(row, open))}
        onAction={onAction}
      />
      {lines.length === 0 ? <p class="empty">{rows.length ? words.noMatch : empty}</p> : null}
      <Legend shapes={shapes} />
    </Folding>
  );
}

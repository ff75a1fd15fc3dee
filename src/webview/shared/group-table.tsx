import type { RefObject } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { ColumnHead } from "./column-head";
import { useColumnSizes } from "./column-sizes";
import { Note } from "./controls";
import { type CountWords, formatFigures, formatShare, type GroupRow, type GroupsView } from "./count";
import { type CellActions, SIDEWAYS, useGridActions } from "./grid-actions";
import { keyTarget, ROW_HEIGHT } from "./scroll-geometry";
import { useScroller } from "./scroller";
import { figure, fill, visibleText } from "./text";
import { measureText } from "./text-width";

interface GroupTableProps {
  readonly view: GroupsView;
  readonly words: CountWords;
  readonly locale: string;
  /** holds the id of the group that was opened last, which is active again when the user comes back */
  readonly opened: RefObject<string | undefined>;
  readonly onOpen: (group: GroupRow) => void;
  readonly onCopy: (group: string) => void;
}

/** The groups of a count, each with its share as a bar. It is one tab stop, and renders only its visible rows. */
export function GroupTable({ view, words, locale, opened, onOpen, onCopy }: GroupTableProps) {
  const { by, measure, groups, total } = view;
  const scroller = useRef<HTMLDivElement>(null);
  const grid = useRef<HTMLTableElement>(null);
  const body = useRef<HTMLTableSectionElement>(null);
  const [activeId, setActiveId] = useState(opened.current);
  const { drawn, page, reveal } = useScroller({ scroller, body, count: groups.length, header: ROW_HEIGHT });
  const percent = useMemo(() => new Intl.NumberFormat(locale, PERCENT), [locale]);
  const figureTitles = measure === undefined ? [] : [fill(words.measured, measure), words.min, words.max, words.mean];
  const titles = [...by, words.count, ...figureTitles];
  const needed = useMemo(() => measureColumns(view, titles), [view]);
  const sizes = useColumnSizes("groups");
  const ids = titles.map((title, at) => `${at} ${title}`);
  const actions = useGridActions({
    grid,
    words,
    sizes,
    measure: (id, limit) => Math.min(limit, needed[ids.indexOf(id)] ?? 0),
  });
  // Values are as wide as they need, so that their count is near. Numbers are never cut, and the bar gets the rest.
  const tracks = ids.map((id, at) => {
    const [size, width = 0] = [sizes.widths.get(id), needed[at]];
    if (at >= by.length) return `${Math.max(size ?? 0, width)}px`;
    return size ? `${size}px` : `minmax(64px, clamp(110px, ${width}px, 640px))`;
  });
  const [wantedColumn, setColumn] = useState(0);
  const column = Math.min(wantedColumn, ids.length - 1);
  const active = Math.max(
    0,
    groups.findIndex(({ id }) => id === activeId),
  );

  useLayoutEffect(() => {
    if (active > 0) reveal(active);
  }, []);

  const open = (group: GroupRow) => {
    opened.current = group.id;
    onOpen(group);
  };

  const getCellActions = (group: GroupRow, at: number): CellActions => {
    const value = [...group.values, group.count, ...(group.figures ?? [])][at];
    return {
      copy: value === undefined ? undefined : () => void navigator.clipboard.writeText(`${value}`),
      items: [
        { id: "open", label: words.showRows, onPick: () => open(group) },
        { id: "row", label: words.copyRowAs, icon: "copy", onPick: () => onCopy(group.id) },
      ],
    };
  };

  const onKeyDown = (event: KeyboardEvent) => {
    const group = groups[active];
    if (!group || actions.handleKey(event, ids[column] ?? "", getCellActions(group, column))) return;
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    const step = SIDEWAYS[event.key];
    const next = keyTarget(event.key, { count: groups.length, active, page });
    if (next !== undefined) {
      setActiveId(groups[next]?.id);
      reveal(next);
    } else if (step) {
      setColumn(Math.max(0, column + step));
      actions.revealColumn(ids[column + step] ?? "");
    } else if (event.key === "Enter" || event.key === " ") open(group);
    else return;
    event.preventDefault();
  };

  const groupAt = ({ target }: MouseEvent): GroupRow | undefined =>
    groups[Number((target instanceof Element && target.closest("[data-index]")?.getAttribute("data-index")) || -1)];

  const aria = {
    role: "grid" as const,
    tabIndex: 0,
    "aria-label": words.groups,
    "aria-rowcount": groups.length + 1,
    "aria-activedescendant": active >= drawn.from && active < drawn.to ? `group-${active}-${column}` : undefined,
  };
  return (
    <>
      <Note icon="warning" content={view.warning} />
      <Note icon="info" content={view.cut} />
      <div class="scroller groups" ref={scroller}>
        <div>
          <table
            class="grid"
            ref={grid}
            {...aria}
            style={{ "--columns": `${tracks.join(" ")} minmax(150px, 1fr)` }}
            onKeyDown={onKeyDown}
            onClick={(event) => {
              const group = groupAt(event);
              if (group) open(group);
            }}
            onContextMenu={(event) => {
              const group = groupAt(event) ?? groups[active];
              const at =
                (event.target instanceof Element ? event.target.closest("td")?.cellIndex : undefined) ?? column;
              event.preventDefault();
              setActiveId(group?.id);
              setColumn(at);
              if (group) actions.openCellMenu(getCellActions(group, at), event);
            }}
          >
            <thead>
              <tr aria-rowindex={1}>
                {titles.map((title, at) => (
                  <ColumnHead
                    key={at}
                    actions={actions}
                    id={ids[at] ?? ""}
                    label={title}
                    title={title}
                    class={at < by.length ? "" : "align-end"}
                  />
                ))}
                <th scope="col">
                  <span class="share-figure">{words.share}</span>
                </th>
              </tr>
            </thead>
            <tbody
              ref={body}
              style={{ height: `${groups.length * ROW_HEIGHT}px`, paddingTop: `${drawn.from * ROW_HEIGHT}px` }}
            >
              {groups.slice(drawn.from, drawn.to).map((group, offset) => {
                const { id, count } = group;
                const index = drawn.from + offset;
                return (
                  <tr key={id} class={index === active ? "active" : ""} aria-rowindex={index + 2} data-index={index}>
                    {listTexts(group, view, locale).map((text, at) => (
                      <td
                        key={ids[at]}
                        id={`group-${index}-${at}`}
                        class={`${at < by.length ? "" : "align-end"} ${index === active && at === column ? "active" : ""}`}
                        title={text ?? undefined}
                      >
                        <span class={text === null ? "none" : "text"}>{visibleText(text ?? "null")}</span>
                      </td>
                    ))}
                    <td>
                      <span class="share-figure">{formatShare(count / total, percent)}</span>
                      <span class="share-bar" style={{ "--part": count / (groups[0]?.count ?? count) }} />
                    </td>
                  </tr>
                );
              })}
            </tbody>
          </table>
          {groups.length ? null : <p class="empty">{view.empty}</p>}
        </div>
      </div>
    </>
  );
}

const PERCENT = { style: "percent", minimumFractionDigits: 1, maximumFractionDigits: 1 } as const;

/** The cells of a group before its share. */
const listTexts = (group: GroupRow, { measure }: GroupsView, locale: string): readonly (string | null)[] => [
  ...group.values,
  figure(group.count, locale),
  ...(measure === undefined ? [] : (formatFigures(group, locale) ?? ["–", "–", "–", "–"])),
];

/** The pixels that each column needs. Figures get room for their separators, without the cost of formatting every group. */
function measureColumns({ by, groups }: GroupsView, titles: readonly string[]): readonly number[] {
  const widths = titles.map((title) => measureText(title) + 8);
  const separator = measureText(",");
  for (const { values, count, figures = [] } of groups)
    [...values, count, ...figures].forEach((value, at) => {
      const text = `${value}`;
      widths[at] = Math.max(widths[at] ?? 0, measureText(text) + (at < by.length ? 0 : (separator * text.length) / 3));
    });
  return widths.map((width) => Math.ceil(width + 20));
}

import type { RefObject } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { Note } from "./controls";
import { type CountWords, formatFigures, formatShare, type GroupRow, type GroupsView } from "./count";
import { useMenu } from "./menu";
import { keyTarget, ROW_HEIGHT } from "./scroll-geometry";
import { useScroller } from "./scroller";
import { figure, fill, visibleText } from "./text";

interface GroupTableProps {
  readonly view: GroupsView;
  readonly words: CountWords;
  readonly locale: string;
  /** holds the id of the group that was opened last, which is active again when the user comes back */
  readonly opened: RefObject<string | undefined>;
  readonly onOpen: (group: GroupRow) => void;
  readonly onCopy: (format: "csv" | "json", group: string) => void;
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
  const template = useMemo(() => buildTemplate(view, locale), [view, locale]);
  const menu = useMenu();
  const active = Math.max(
    0,
    groups.findIndex(({ id }) => id === activeId),
  );

  useLayoutEffect(() => {
    // The rows that had the focus were removed or hidden.
    if (document.hasFocus() && document.activeElement?.matches("body, [inert] *"))
      grid.current?.focus({ preventScroll: true });
    if (active > 0) reveal(active);
  }, []);

  const open = (group: GroupRow) => {
    opened.current = group.id;
    onOpen(group);
  };

  const openMenu = (group: GroupRow, point?: { readonly x: number; readonly y: number }) => {
    const { left = 0, bottom = 0 } = body.current?.querySelector(".active")?.getBoundingClientRect() ?? {};
    const items = [
      { id: "open", label: words.showRows, onPick: () => open(group) },
      { id: "csv", label: words.copyCsv, icon: "copy", onPick: () => onCopy("csv", group.id) },
      { id: "json", label: words.copyJson, icon: "json", onPick: () => onCopy("json", group.id) },
    ];
    setActiveId(group.id);
    menu({ label: words.groups, items, x: left + 24, y: bottom, ...point, from: grid.current });
  };

  const onKeyDown = (event: KeyboardEvent) => {
    const group = groups[active];
    if (!group || event.altKey || event.ctrlKey || event.metaKey) return;
    const next = keyTarget(event.key, { count: groups.length, active, page });
    if (next !== undefined) {
      setActiveId(groups[next]?.id);
      reveal(next);
    } else if (event.key === "F10" && event.shiftKey) openMenu(group);
    else if (event.key === "Enter" || event.key === " ") open(group);
    else return;
    event.preventDefault();
  };

  const groupAt = ({ target }: MouseEvent): GroupRow | undefined =>
    groups[Number((target instanceof Element && target.closest("[data-index]")?.getAttribute("data-index")) || -1)];

  const figureTitles = measure === undefined ? [] : [fill(words.measured, measure), words.min, words.max];
  const aria = {
    role: "grid" as const,
    tabIndex: 0,
    "aria-label": words.groups,
    "aria-rowcount": groups.length + 1,
    "aria-activedescendant": active >= drawn.from && active < drawn.to ? `group-${active}` : undefined,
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
            style={{ "--columns": template }}
            onKeyDown={onKeyDown}
            onClick={(event) => {
              const group = groupAt(event);
              if (group) open(group);
            }}
            onContextMenu={(event) => {
              const pressed = groupAt(event);
              const group = pressed ?? groups[active];
              event.preventDefault();
              if (group) openMenu(group, pressed && { x: event.clientX, y: event.clientY });
            }}
          >
            <thead>
              <tr aria-rowindex={1}>
                {[...by, words.count, ...figureTitles].map((title, at) => (
                  <th key={at} scope="col" class={at < by.length ? "" : "align-end"} title={title}>
                    <span class="text">{visibleText(title)}</span>
                  </th>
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
                const { id, values, count } = group;
                const figures = formatFigures(group, locale);
                const index = drawn.from + offset;
                return (
                  <tr
                    key={id}
                    id={`group-${index}`}
                    class={index === active ? "active" : ""}
                    aria-rowindex={index + 2}
                    data-index={index}
                  >
                    {values.map((value, at) => (
                      <td key={by[at]} title={value ?? undefined}>
                        <span class={value === null ? "none" : "text"}>{visibleText(value ?? "null")}</span>
                      </td>
                    ))}
                    <td class="align-end">{figure(count, locale)}</td>
                    {figureTitles.map((title, at) => (
                      <td key={title} class="align-end" title={figures?.[at]}>
                        <span class={figures ? "text" : "muted"}>{figures?.[at] ?? "–"}</span>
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

/** As long as the figure with its thousands separators, without the cost of formatting every group. */
const padForSeparators = (digits = ""): string => digits.padEnd((digits.length * 4) / 3);

/** For `grid-template-columns`. Values are as wide as they need, so that their count is near; the bar gets the rest. */
function buildTemplate({ by, measure, groups, total }: GroupsView, locale: string): string {
  const width = (min: number, max: number, read: (group: GroupRow) => string | null | undefined) =>
    `calc(${Math.min(
      max,
      groups.reduce((longest, group) => Math.max(longest, read(group)?.length ?? 0), min),
    )}ch + 20px)`;
  const values = by.map((name, at) => {
    const widest = width(Math.max(12, name.length), 80, (group) => group.values[at]);
    return `minmax(64px, ${widest})`;
  });
  const figures = measure === undefined ? [] : [Math.min(20, measure.length) + 7, 6, 6];
  return [
    ...values,
    `calc(${Math.max(6, figure(total, locale).length)}ch + 20px)`,
    ...figures.map((min, at) => width(min, 32, (group) => padForSeparators(group.figures?.[at]))),
    "minmax(150px, 1fr)",
  ].join(" ");
}

// A page as a list of tabs. The controller sees the page and its chosen tab as one `PanelKind`, so a new member of
// `TabKind` needs no code here.
import type { Address } from "../../../../core/address";
import { count, render, type Text } from "../../../../core/text";
import type { FrameParts, PageKind, PanelKind, TabKind } from "../kind";
import type { PageGrid, PostToGrid } from "./with-grid";

type FrameRequest<S> = Parameters<TabKind<S>["frame"]>;

export type TabFrame = Omit<FrameParts, "heading"> & Partial<Pick<FrameParts, "heading">>;

export interface PageTab<S> extends Omit<TabKind<S>, "frame" | "act"> {
  /** It is stored with a panel's choices. */
  readonly id: string;
  readonly label: Text;
  readonly count?: Text | number;
  readonly problem?: { readonly text: Text; readonly severity: "warning" | "error" };
  /** True: it is listed only while it is chosen. */
  readonly isHidden?: boolean;
  frame(...request: FrameRequest<S>): TabFrame;
  /** Runs the actions of its rows and its toolbar. The page gets all others. */
  readonly act?: TabKind<S>["act"];
}

export type PageTabs<S> = readonly [PageTab<S>, ...PageTab<S>[]];

export interface TabbedKind<S> extends PageKind<S>, Pick<TabKind<S>, "act"> {
  /** It is called often, so a tab builds its rows only when it is asked for them. */
  listTabs(address: Address, snapshot?: S): PageTabs<S>;
  /** Present if the `body` of a tab is the grid. */
  createGrid?(address: Address, post: PostToGrid): Promise<PageGrid>;
  /** Completes the frame of the chosen tab. */
  addHeading(frame: TabFrame, ...request: FrameRequest<S>): FrameParts;
}

export type AnyKind<S> = PanelKind<S> | TabbedKind<S>;

/** The chosen tab, or the first one if the page has no such tab. */
export const findTab = <S>(tabs: PageTabs<S>, chosen: string | undefined): PageTab<S> =>
  tabs.find(({ id }) => id === chosen) ?? tabs[0];

export function selectTab<S>(page: AnyKind<S>, address: Address, snapshot?: S, chosen?: string): PanelKind<S> {
  if (!("listTabs" in page)) return page;
  const tabs = page.listTabs(address, snapshot);
  const tab = findTab(tabs, chosen);
  return {
    ...tab,
    ...page,
    frame(...request) {
      const say = (words: Text | number) => render(typeof words === "number" ? count(words) : words, request[0]);
      const listed = tabs.filter((one) => one === tab || !one.isHidden);
      const all = listed.map(({ id, label, count: items, problem }) => ({
        id,
        label: say(label),
        ...(items !== undefined && { count: say(items) }),
        ...(problem && { trouble: { tone: problem.severity, label: say(problem.text) } }),
      }));
      const frame = tab.frame(...request);
      return page.addHeading(tabs.length > 1 ? { ...frame, tabs: { all, selected: tab.id } } : frame, ...request);
    },
    act(...request) {
      const [action, row, , , reader] = request;
      const isOwn = row !== "" || tab.frame(reader, address, snapshot).toolbar?.some(({ id }) => id === action);
      return isOwn && tab.act ? tab.act(...request) : page.act(...request);
    },
  };
}

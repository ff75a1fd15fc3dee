// A tab may show the grid of the table editor. Its messages pass through the page's own, wrapped as "grid".
import * as v from "valibot";
import type { ToData } from "../../../../webview/data/protocol";

/** The extension's side of a grid. */
export interface PageGrid {
  receive(message: unknown): void;
  readAgain(): void;
  dispose(): void;
}

export type PostToGrid = (message: ToData) => void;

interface Conversation {
  receive(message: unknown): void;
  visible(isVisible: boolean): void;
  dispose(): void;
}

const gridMessage = v.object({ type: v.literal("grid"), message: v.unknown() });
const refreshMessage = v.object({ type: v.literal("now") });

/** The grid is created with its first message, so a page opens no file until the user chooses that tab. */
export function withGrid(
  page: Conversation,
  createGrid: () => Promise<PageGrid>,
  report: (error: unknown) => void,
): Conversation {
  let grid: Promise<PageGrid> | undefined;
  const use = (work: (loaded: PageGrid) => void) => void grid?.then(work).catch(report);
  return {
    receive(value) {
      if (v.is(gridMessage, value)) {
        grid ??= createGrid();
        use((loaded) => loaded.receive(value.message));
        return;
      }
      page.receive(value);
      if (v.is(refreshMessage, value)) use((loaded) => loaded.readAgain());
    },
    visible: (isVisible) => page.visible(isVisible),
    dispose() {
      use((loaded) => loaded.dispose());
      page.dispose();
    },
  };
}

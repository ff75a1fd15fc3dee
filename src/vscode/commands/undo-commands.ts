import type { Command } from "../command-kit/command";
import type { UndoCopies } from "../edits/undo-copies";
import type { FeatureHost } from "../panels/frame/context";
import type { ChangesLoader } from "../runs/changes-loader";

const load = () => import("../checkpoints/undo-list");

export const undoCommands = (
  host: FeatureHost,
  copies: UndoCopies,
  changes: ChangesLoader,
): Readonly<Record<string, Command>> => ({
  undoEdit: async () =>
    (await load()).undoAnEdit(host, await copies.open(), async (copy) =>
      (await changes.loadCheckpoints()).restore(copy),
    ),
  deleteUndoCopies: async () => (await load()).deleteUndoCopies(await copies.open()),
});

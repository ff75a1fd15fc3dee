import { type DataTransfer, type LogOutputChannel, l10n, type TreeDragAndDropController, Uri, window } from "vscode";
import { type Address, parseAddress } from "../../core/address";
import type { Answers, Edit } from "../../core/contract/edit";
import { TREE_FILTER } from "../../core/contract/match-edits";
import type { System } from "../../core/contract/system";
import { text } from "../../core/text";
import { formatValue } from "../../observer/decoding/formatted-value";
import { findSystem, systems } from "../../systems/index";
import { askAddress } from "../command-kit/ask-address";
import { type Command, pickConnection, pickOne } from "../command-kit/command";
import { findCurrentConnection, findShownPlace, isInTree } from "../command-kit/current-place";
import { formatPromptTitle } from "../command-kit/go-to";
import { findActivePage } from "../command-kit/open-pages";
import { canBeSaved, explainReadOnly } from "../documents/savable";
import { ensureEditable, pickEditableConnection } from "../edits/allow-editing";
import { formatTitle } from "../edits/edit-action";
import type { EditRunner } from "../edits/edit-runner";
import { fits, selectTargets } from "../edits/targets";
import { toDiskPath } from "../file-locations";
import { localize, localizeAll } from "../localize";
import { inform, report } from "../notifications";
import type { Services } from "../services";
import { connectionOf, isRow, type Row } from "../tree/rows";
import type { Sidebar } from "../tree/sidebar";
import type { SidebarRow } from "../tree/sidebar-rows";
import { formattedUri, toUri } from "../uris";

/** `clusterObserver.<system>.<edit>` for everything that can be done with a system's nodes. */
export function editCommands(sidebar: Sidebar, services: Services, editor: EditRunner): Record<string, Command> {
  const commands = systems.flatMap((system) =>
    (system.edits ?? []).map((edit): [string, Command] => [
      `${system.id}.${edit.id}`,
      async (row?: Row, rows?: readonly Row[]) => {
        if (!row && (await runOnPage(sidebar, system, edit))) return;
        const shown = row || isInTree() ? undefined : await findShownTarget(services, system, edit);
        const selected = sidebar.selected.filter((one) => connectionOf(one).system === system.id);
        const targets = shown ? [shown] : selectTargets(edit, row, rows?.filter(isRow) ?? (row ? [row] : selected));
        const addresses = targets.length ? targets : await askTarget(system, services, edit);
        const given = !shown && targets.length ? findTreeFilter(sidebar, system, edit) : {};
        if (edit.opens !== "document") return editor.run(edit, addresses, given);
        const [first] = addresses;
        if (first && (await ensureEditable(services.profiles, first)))
          await editDocument(edit, first, services, editor);
      },
    ]),
  );
  return Object.fromEntries(commands);
}

/** The answer that lets an edit test the tree's rows against its filter again. */
function findTreeFilter({ tree }: Sidebar, system: System, edit: Edit): Answers {
  const filter = edit.onMatches && tree.getFilter(system.id);
  return filter ? { [TREE_FILTER]: filter } : {};
}

/** From the palette, an edit takes the chosen rows of a page that was used after the tree. Returns whether it has. */
async function runOnPage({ lastUse }: Sidebar, system: System, { id }: Edit): Promise<boolean> {
  const page = findActivePage();
  const usedAt = lastUse?.system === system.id ? lastUse.at : 0;
  return page !== undefined && page.focusedAt > usedAt && page.run("itemAction", `${system.id}.${id}`);
}

/** The item that the active tab shows, if the edit applies to it. */
async function findShownTarget({ observer }: Services, system: System, edit: Edit): Promise<Address | undefined> {
  const shown = findShownPlace();
  if (!shown?.path.length || observer.connection(shown)?.system !== system.id) return undefined;
  // The edit reports a failing server itself.
  const node = await observer.find(shown, new AbortController().signal).catch(() => undefined);
  return node && edit.on.includes(node.kind) ? shown : undefined;
}

/** Opens a value that can be saved as a document. For any other, it says why not, and offers to replace it as a whole. */
async function editDocument(edit: Edit, address: Address, { documents }: Services, editor: EditRunner): Promise<void> {
  const uri = toUri(address);
  const { part } = await documents.read(uri, new AbortController().signal);
  const title = edit.replaceTitle ?? text("Replace Value…");
  if (canBeSaved(part))
    await window.showTextDocument(formatValue(part) === part.bytes ? uri : formattedUri(uri), { preview: false });
  else if (await inform(localize(explainReadOnly(address, part)), localize(title)))
    await editor.run({ ...edit, title }, [address]);
}

/** Asks for the connection and the target when the command comes from the palette without a suitable selection. */
async function askTarget(system: System, { observer, profiles }: Services, edit: Edit): Promise<readonly Address[]> {
  const list = () => observer.connections().filter((connection) => connection.system === system.id);
  const question = { title: formatTitle(edit), none: l10n.t("No profile has a connection to {0} yet.", system.title) };
  const current = findCurrentConnection(list());
  if (current && !edit.reads && !(await ensureEditable(profiles, current))) return [];
  const connection =
    current ?? (await (edit.reads ? pickConnection(list, question) : pickEditableConnection(profiles, list, question)));
  if (connection && edit.group === "remove" && edit.on.includes(`${system.id}.database`))
    return askDatabase(observer, edit, connection);
  const goTo = system.goTo.find(({ id }) => id === edit.goTo);
  if (!connection || !goTo) return connection ? [connection] : [];
  const way = {
    ...goTo,
    purpose: "edit" as const,
    parse: (typed: string) =>
      parseAddress(typed) ?? goTo.parse(typed, connection, observer.connection(connection)?.values),
  };
  const address = await askAddress(observer, way, connection, formatPromptTitle(edit.title, connection));
  return address ? [address] : [];
}

const MAX_DATABASES = 500;

/** Asks in which database to delete. The connection alone would mean that of its URL. */
async function askDatabase(
  observer: Services["observer"],
  edit: Edit,
  connection: Address,
): Promise<readonly Address[]> {
  const { nodes } = await observer.children(connection, { limit: MAX_DATABASES }, new AbortController().signal);
  const items = nodes
    .filter(({ kind }) => edit.on.includes(kind))
    .map(({ label, detail = [], address }) => ({ label, description: localizeAll(detail), address }));
  if (items.length < 2) return [items[0]?.address ?? connection];
  const chosen = await pickOne(items, { title: formatPromptTitle(edit.title, connection) });
  return chosen ? [chosen.address] : [];
}

const URI_LIST = "text/uri-list";

/** Files that are dropped onto a row start the edit that takes them. */
export class FileDrop implements TreeDragAndDropController<SidebarRow> {
  readonly dropMimeTypes = [URI_LIST];
  readonly dragMimeTypes: string[] = [];

  constructor(
    private readonly start: (edit: Edit, row: Row, answers: Answers) => Promise<void>,
    private readonly log: LogOutputChannel,
  ) {}

  async handleDrop(row: SidebarRow | undefined, data: DataTransfer): Promise<void> {
    if (!row || !isRow(row)) return;
    const edit = findSystem(connectionOf(row).system)?.edits?.find(
      (candidate) => candidate.drop && fits(candidate, row),
    );
    const list = (await data.get(URI_LIST)?.asString()) ?? "";
    const uris = list.split(/\r?\n/).filter((line) => line && !line.startsWith("#"));
    if (uris.length === 0) return;
    if (!edit?.drop) {
      await inform(l10n.t("Files cannot be dropped here."));
      return;
    }
    try {
      await this.start(edit, row, { [edit.drop]: uris.map((uri) => toDiskPath(Uri.parse(uri))) });
    } catch (error) {
      await report(error, this.log);
    }
  }
}

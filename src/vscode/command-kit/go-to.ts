import { commands as editorCommands, l10n, type QuickPickItem, window } from "vscode";
import { type Address, child, connectionAddress, formatAddress, parseAddress, root } from "../../core/address";
import type { GoTo, Suggestion } from "../../core/contract/system";
import type { Text } from "../../core/text";
import { addFilterChoice, type BoxChoice } from "../../observer/names/filter-choice";
import { type NameChoice, orderChoices } from "../../observer/names/name-choices";
import type { Observer } from "../../observer/observer";
import { findSystem } from "../../systems/index";
import { escapeMarkup } from "../escape-markup";
import { keepOrder } from "../keep-order";
import { localize } from "../localize";
import { inform } from "../notifications";
import type { Services } from "../services";
import { type ClusterView, viewAt } from "../tree/cluster-view";
import { type Row, rowId } from "../tree/rows";
import { openRow, SHOW_SERVER, toUri } from "../uris";
import { addressOfTarget, type Command, connectionItem, listOrAddConnection, pickConnection, pickOne } from "./command";
import { getSelectedText } from "./selection";

/** The “Go to…” commands of each system (`clusterObserver.<system>.<goTo>`), its fixed rows, and `clusterObserver.goToAddress`. */
export function goToCommands(views: readonly ClusterView[], services: Services): Record<string, Command> {
  const commands: Record<string, Command> = { goToAddress: () => goToAddress(views, services) };
  for (const view of views) {
    const { id, title } = view.system;
    const list = () => services.observer.connections().filter(({ system }) => system === id);
    const pick = () => pickConnection(list, { title, none: l10n.t("No profile has a connection to {0} yet.", title) });
    for (const [name, { segment, needs }] of Object.entries(view.system.menus?.fixedRows ?? {})) {
      commands[`${id}.${name}`] = async () => {
        const top = await pick();
        if (!top) return;
        if (view.system.offers?.overview?.tabs?.some((tab) => tab.id === segment))
          await editorCommands.executeCommand(SHOW_SERVER, toUri(child(top, segment)));
        else if (!needs || services.observer.connection(top)?.values[needs]) await show(view, child(top, segment));
        else await inform(l10n.t("This connection has no “{0}”. Add it with “Edit Profile…”.", needs));
      };
    }
    for (const way of view.system.goTo) {
      commands[`${id}.${way.id}`] = async (row?: Row) => {
        const top = addressOfTarget(row) ?? (await pick());
        const boxTitle = `${title}: ${localize(way.title)}`;
        const filter = way.canFilter && ((typed: string) => view.showMatches(typed, top));
        const address =
          top &&
          (await askAddress(
            services.observer,
            { ...way, filter },
            root(top.profile, top.connection),
            boxTitle,
            getSelectedText(),
          ));
        if (address) await show(view, address);
      };
    }
  }
  return commands;
}

/** Asks for something below a connection, in the first way that its system has. */
export async function askInConnection(
  observer: Observer,
  connection: Address,
  command: Text,
): Promise<Address | undefined> {
  const system = findSystem(observer.connection(connection)?.system ?? "");
  const [way] = system?.goTo ?? [];
  return way && askAddress(observer, way, connection, formatPromptTitle(command, connection), getSelectedText());
}

/** The title of a box that asks for a command's target: “Browse Messages: local › kafka”. */
export const formatPromptTitle = (command: Text, { profile, connection }: Address): string =>
  escapeMarkup(`${localize(command).replace(/…$/, "")}: ${profile} › ${connection}`);

async function goToAddress(views: readonly ClusterView[], { observer }: Services): Promise<void> {
  const typed = await window.showInputBox({
    title: l10n.t("Go to Address"),
    prompt: l10n.t("An address, as copied by “Copy Address”"),
    placeHolder: "cluster://local/redis/0/app:user:42",
    ignoreFocusOut: true,
    validateInput: (text) =>
      !text || parseAddress(text) ? undefined : escapeMarkup(l10n.t("“{0}” is not an address.", text)),
  });
  const parsed = typed ? parseAddress(typed) : undefined;
  const address = parsed && (observer.connection(parsed) ? parsed : await askProfile(observer, parsed));
  const view = address && viewAt(views, address, observer);
  if (view) await show(view, address);
}

/** An address copied by somebody else names their profile: asks which of the user's own to use. */
async function askProfile(observer: Observer, parsed: Address): Promise<Address | undefined> {
  // A connection has the name of its system unless its profile has two of them.
  const list = () => observer.connections().filter(({ name, system }) => [name, system].includes(parsed.connection));
  const alike = await listOrAddConnection(list, l10n.t("No profile has a connection for {0}.", formatAddress(parsed)));
  if (observer.connection(parsed)) return parsed;
  const chosen = await pickOne(alike.map(connectionItem), {
    title: l10n.t("Go to Address"),
    placeHolder: escapeMarkup(l10n.t("You have no profile “{0}”. Select a profile to use instead.", parsed.profile)),
  });
  return chosen && { ...parsed, ...connectionAddress(chosen.connection), path: parsed.path };
}

/** Shows the row of an address, and its document if it has one. Returns the row. */
export async function show(view: ClusterView, address: Address): Promise<Row> {
  const row = await view.reveal(address, new AbortController().signal);
  if (row.type !== "node" || !row.node.readable || row.node.expandable) return row;
  await openRow(formatAddress(address) === rowId(row) ? row.node : { address });
  return row;
}

/** milliseconds without a key until suggestions are asked for */
const PAUSE = 150;

interface PlaceItem extends QuickPickItem {
  readonly choice: BoxChoice;
}

const toAddress = (choice?: BoxChoice): Address | undefined =>
  choice && "address" in choice && choice.state !== "missing" ? choice.address : undefined;

function markChoice(choice: BoxChoice): string | undefined {
  if (choice.state === "invalid") return escapeMarkup(localize(choice.problem));
  if (choice.state === "missing") return l10n.t("Nothing with this name was found.");
  return choice.state === "new" ? l10n.t("It will be created.") : undefined;
}

/**
 * Asks for a name below a connection and suggests existing ones. If nothing matches, the box stays open with what was
 * typed. Resolves with the address of something that exists or `mayBeNew`, or with undefined when the user cancels
 * or chooses the `filter`.
 */
export function askAddress(
  observer: Observer,
  way: GoTo & { readonly mayBeNew?: boolean; readonly filter?: (typed: string) => Promise<void> },
  top: Address,
  title: string,
  value = "",
): Promise<Address | undefined> {
  const box = keepOrder(window.createQuickPick<PlaceItem>());
  let asking = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  /** Whether the list has the suggestions for the current text. */
  let isComplete = false;

  const parseTyped = (): NameChoice | undefined => {
    const label = box.value;
    if (!label) return undefined;
    const parsed = way.parse(label, top, observer.connection(top)?.values);
    return "path" in parsed
      ? { label, state: "unknown", address: parsed }
      : { label, state: "invalid", problem: parsed };
  };
  const lookUp = async (choice: NameChoice | undefined, signal: AbortSignal): Promise<NameChoice | undefined> => {
    if (!choice || choice.state === "invalid") return choice;
    const exists = choice.address.path.length === 0 || (await observer.find(choice.address, signal));
    return { ...choice, state: exists ? "exists" : way.mayBeNew ? "new" : "missing" };
  };
  // Suggestions are optional: a failing server is reported when the user accepts a name.
  const suggest = (signal: AbortSignal) => observer.suggest(top, way.id, box.value, signal).catch(() => []);
  const mayFilter = (typed: NameChoice | undefined): boolean =>
    Boolean(way.filter && typed && way.canFilter?.(typed.label));
  const listChoices = (typed: NameChoice | undefined, suggestions: readonly Suggestion[]): readonly BoxChoice[] => {
    const choices = orderChoices(typed, suggestions);
    return mayFilter(typed) ? addFilterChoice(typed, choices) : choices;
  };
  const showChoices = (choices: readonly BoxChoice[]): void => {
    isComplete = true;
    box.busy = false;
    box.items = choices.map((choice) => ({
      label: escapeMarkup(choice.state === "filter" ? l10n.t("Filter the tree by “{0}”", choice.label) : choice.label),
      description: markChoice(choice),
      alwaysShow: true,
      choice,
    }));
  };
  /** Ends the request that is running, for a new one. */
  const restart = (): AbortSignal => {
    asking.abort();
    clearTimeout(timer);
    asking = new AbortController();
    return asking.signal;
  };
  const changed = (): void => {
    const signal = restart();
    const typed = parseTyped();
    showChoices(listChoices(typed, []));
    isComplete = false;
    box.busy = true;
    timer = setTimeout(async () => {
      const [known, suggestions] = await Promise.all([lookUp(typed, signal).catch(() => typed), suggest(signal)]);
      if (!signal.aborted) showChoices(listChoices(known, suggestions));
    }, PAUSE);
  };
  /** Finds what Enter means while the list is not complete. A whole name does not wait for the suggestions. */
  const findFirst = async (signal: AbortSignal): Promise<BoxChoice | undefined> => {
    const typed = await verify(parseTyped(), signal);
    if (mayFilter(typed) || toAddress(typed)) return listChoices(typed, [])[0];
    const choices = orderChoices(typed, await suggest(signal));
    if (signal.aborted) return undefined;
    showChoices(choices);
    return choices[0] === typed ? typed : verify(choices[0], signal);
  };
  /** Asks the server again, since suggestions may come from a cache, and a missing name may exist by now. */
  const verify = async (choice: NameChoice | undefined, signal: AbortSignal) =>
    way.mayBeNew ? choice : lookUp(choice, signal);

  return new Promise((resolve, reject) => {
    const accept = async (): Promise<void> => {
      // Enter may arrive with the active item of an earlier list.
      const listed = box.items.find((item) => item === box.activeItems[0])?.choice;
      const active = isComplete || listed?.state === "filter" ? listed : undefined;
      if (!active && !box.value) return;
      const signal = restart();
      box.busy = true;
      try {
        const chosen =
          active?.state === "filter" ? active : await (active ? verify(active, signal) : findFirst(signal));
        if (signal.aborted) return;
        if (chosen?.state === "filter") {
          resolve(way.filter?.(chosen.label).then(() => undefined));
          return box.hide();
        }
        if (toAddress(chosen)) {
          resolve(toAddress(chosen));
          return box.hide();
        }
        showChoices(
          box.items.map(({ choice }) =>
            choice.state !== "filter" && choice.label === chosen?.label ? chosen : choice,
          ),
        );
        // The refused name stays active, so that another Enter cannot choose a different one by accident.
        box.activeItems = box.items.filter(({ choice }) => choice === chosen);
      } catch (error) {
        if (signal.aborted) return;
        reject(error);
        box.hide();
      }
    };
    box.title = title;
    box.value = value;
    const help = l10n.t("{0} (for example {1})", localize(way.help), way.placeholder);
    box.placeholder = way.filter ? l10n.t("A part or pattern filters the tree. {0}", help) : help;
    box.ignoreFocusOut = true;
    box.onDidChangeValue(changed);
    box.onDidAccept(() => void accept());
    box.onDidHide(() => {
      restart();
      box.dispose();
      resolve(undefined);
    });
    changed();
    box.show();
  });
}

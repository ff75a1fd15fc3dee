// Gives the rows of a page the actions that their items have in the tree. A page only says which item a row shows.
import { type Address, formatAddress } from "../../../core/address";
import { getOrCreate } from "../../../core/collections/group-by";
import type { Connection, NodeTraits } from "../../../core/contract/system";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { findSystem } from "../../../systems/index";
import type { ItemAction } from "../../../webview/panel/protocol/table";
import { listPageActions } from "../../row-actions/page-menu";
import { buildContextValue } from "../../tree/context-value";
import type { PageItem, PageRow, Table } from "./kind";
import { writeRows } from "./table-writer";

/** An item with all that a command of the tree needs to know about it. */
export interface ItemTarget extends NodeTraits {
  readonly address: Address;
  readonly connection: Connection;
}

export interface ItemHost {
  findConnection(address: Address): Connection | undefined;
  /** Returns the words that monitors add to the item's `contextValue`. */
  findMarks(item: ItemTarget): string | undefined;
  getTitle(command: string): string;
  /** Runs a command as the tree's menu does. It resolves with true if data was changed meanwhile. */
  run(command: string, items: readonly ItemTarget[]): Promise<boolean>;
}

interface Menu {
  readonly id: string;
  readonly actions: readonly ItemAction[];
}

export class ItemMenus {
  /** Thousands of rows share a few menus, so each is built once. */
  private readonly menus = new Map<string, Menu>();

  constructor(private readonly host?: ItemHost) {}

  /** Replaces the item of each row by the ID of its menu, and lists those menus. */
  async attach(rows: readonly PageRow[]): Promise<Pick<Table, "rows" | "menus">> {
    if (!rows.some(({ item }) => item)) return { rows };
    const menus: Record<string, Menu["actions"]> = {};
    const attached = await writeRows(rows, ({ item, ...row }) => {
      const menu = this.resolve(item)?.menu;
      if (!menu) return row;
      menus[menu.id] = menu.actions;
      return { ...row, menu: menu.id };
    });
    return { rows: attached, menus };
  }

  /** Finds an action that all these rows have, and their items. It throws if one of them lacks the action. */
  bind(
    verb: string,
    ids: readonly string[],
    rows: readonly PageRow[],
  ): { readonly isEdit: boolean; run(): Promise<boolean> } {
    const items = new Map(rows.map(({ id, item }) => [id, item]));
    const chosen = ids.map((id) => {
      const found = this.resolve(items.get(id));
      const action = found?.menu.actions.find((one) => one.id === verb);
      if (!found || !action || (ids.length > 1 && !action.many)) throw notOffered();
      return { target: found.target, action };
    });
    const targets = new Map(chosen.map(({ target }) => [formatAddress(target.address), target]));
    const [host, action] = [this.host, chosen[0]?.action];
    if (!host || !action) throw notOffered();
    return { isEdit: action.isEdit === true, run: () => host.run(action.command, [...targets.values()]) };
  }

  private resolve(item: PageItem | undefined): { readonly target: ItemTarget; readonly menu: Menu } | undefined {
    const { host } = this;
    const connection = item && host?.findConnection(item.address);
    if (!host || !item || !connection) return undefined;
    const { address, type, omits = [] } = item;
    const system = findSystem(connection.system);
    const traits = system?.traitsAt?.(address, type);
    if (!system || !traits) return undefined;
    const target = { ...traits, address, connection };
    const contextValue = buildContextValue(traits, connection, host.findMarks(target));
    const menu = getOrCreate(this.menus, `${contextValue} ${omits}`, () => ({
      id: `${this.menus.size}`,
      actions: listPageActions(system, contextValue, host.getTitle).filter(({ id }) => !omits.includes(id)),
    }));
    return { target, menu };
  }
}

const notOffered = (): Failure =>
  new Failure({
    code: "changed",
    what: text("This action is not available for one of the selected rows."),
    why: text("It has changed in the meantime, or the profile is read-only."),
  });

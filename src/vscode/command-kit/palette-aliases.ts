import type { Menus } from "../tree/lost-rows";

/**
 * The ID of a command's alias. A command has the same title in every menu, but “Delete…” is clear only on a row. So the
 * palette lists an alias instead, such as “Delete Topic…”. A command gets one if package.nls*.json has `alias.<command>`.
 */
export const toAliasId = (id: string): string => `${id}FromPalette`;

export const hasAlias = (menus: Menus, id: string): boolean =>
  menus.commandPalette?.some(({ command }) => command === toAliasId(id)) ?? false;

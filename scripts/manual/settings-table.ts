// The table of settings, with the descriptions that the Settings editor shows.
import descriptions from "../../package.nls.json";
import { configuration } from "../manifest/configuration";
import { ID } from "../manifest/entry";
import { formatTable } from "./format-table";

interface Setting {
  readonly markdownDescription: string;
  readonly default: unknown;
  readonly scope?: string;
  readonly enum?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
}

function describeSetting({ markdownDescription, scope, enum: options, minimum, maximum }: Setting): string {
  const description = (descriptions as Record<string, string>)[markdownDescription.slice(1, -1)];
  if (description === undefined) throw new Error(`package.nls.json lacks ${markdownDescription}.`);
  const sentences = [description];
  if (options) sentences.push(`One of ${options.map((option) => `\`${option}\``).join(", ")}.`);
  if (minimum !== undefined && maximum !== undefined)
    sentences.push(`From ${minimum.toLocaleString("en")} to ${maximum.toLocaleString("en")}.`);
  if (scope === "application") sentences.push("Only your user settings can set it.");
  return sentences.join(" ");
}

export function formatSettings(): string {
  const groups = configuration() as unknown as readonly { readonly properties: Record<string, Setting> }[];
  const settings = groups.flatMap(({ properties }) => Object.entries(properties));
  return formatTable(
    ["Setting", "Meaning", "Default"],
    settings.map(([name, setting]) => [
      `\`${name.slice(ID.length + 1)}\``,
      describeSetting(setting),
      `\`${JSON.stringify(setting.default)}\``,
    ]),
  );
}

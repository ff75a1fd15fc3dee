// What schema files contribute. Their code is in `src/vscode/schemas/`.
import { systems } from "../../src/systems/index";
import { type Entry, ID, item, viewId } from "./entry";

const ON_FILES = ["checkSchema", "registerSchema"];
/** Only the offer for a missing subject runs this command. */
const ON_SUBJECT = "registerSubject";
const IS_IN_USE = systems.flatMap((system) => (system.hasRegistry ? `${viewId(system)}.shown` : [])).join(" || ");
/** Most JSON files are not schemas, so menus need that word in the name of the file or its folder. The palette takes any. */
const IS_SCHEMA = String.raw`resourcePath =~ /\.(avsc|proto)$|schema[^\/\\]*([\/\\][^\/\\]+)?\.json$/i`;

/** The icons by command. */
export const SCHEMA_COMMANDS = Object.fromEntries([...ON_FILES, ON_SUBJECT].map((id) => [id, undefined]));

export const SCHEMA_PALETTE_ITEMS: Entry[] = [
  ...ON_FILES.map((id) => ({ command: `${ID}.${id}`, when: IS_IN_USE })),
  { command: `${ID}.${ON_SUBJECT}`, when: "false" },
];

export const SCHEMA_FILE_ITEMS: Entry[] = ON_FILES.map((id, index) =>
  item(id, `(${IS_IN_USE}) && !(resourceScheme =~ /^cluster/) && ${IS_SCHEMA}`, `8_schema@${index + 1}`),
);

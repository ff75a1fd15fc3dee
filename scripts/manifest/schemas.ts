// What schema files contribute. Their code is in `src/vscode/schemas/`.
import { systems } from "../../src/systems/index";
import { type Entry, ID, item, toKeyPrefix } from "./entry";

const ON_FILES = ["checkSchema", "registerSchema"];
/** Only the offer for a missing subject runs this command. */
const ON_SUBJECT = "registerSubject";
const SYSTEMS = systems.filter(({ hasRegistry }) => hasRegistry);
const IS_IN_USE = SYSTEMS.map((system) => `${toKeyPrefix(system)}.shown`).join(" || ");
/** The menu of a schema file does not depend on this, since its commands say how to add a registry. */
const HAS_REGISTRY = SYSTEMS.map((system) => `${toKeyPrefix(system)}.has.schemas`).join(" || ");
/** Most JSON files are not schemas, so menus need that word in the name of the file or its folder. The palette takes any. */
const IS_SCHEMA = String.raw`resourcePath =~ /\.(avsc|proto)$|schema[^\/\\]*([\/\\][^\/\\]+)?\.json$/i`;

export const SCHEMA_CATEGORY = SYSTEMS[0]?.title;

/** The icons by command. */
export const SCHEMA_COMMANDS = Object.fromEntries([...ON_FILES, ON_SUBJECT].map((id) => [id, undefined]));

export const SCHEMA_PALETTE_ITEMS: Entry[] = [
  ...ON_FILES.map((id) => ({ command: `${ID}.${id}`, when: HAS_REGISTRY })),
  { command: `${ID}.${ON_SUBJECT}`, when: "false" },
];

export const SCHEMA_FILE_ITEMS: Entry[] = ON_FILES.map((id, index) =>
  item(id, `(${IS_IN_USE}) && !(resourceScheme =~ /^cluster/) && ${IS_SCHEMA}`, `8_schema@${index + 1}`),
);

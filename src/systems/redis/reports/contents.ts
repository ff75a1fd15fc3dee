// The responses of INFO, CLIENT LIST and SLOWLOG as the content of documents.

import { shown, utf8 } from "../../../core/bytes";
import { type Decoded, NumberLiteral } from "../../../core/values/decoded";
import { arrayIn, bigIn, bytesIn, numberIn, type Reply, textIn } from "../client/replies";

/** Only these fields are numbers: a client's name or a commit hash may consist of digits, too. */
const TEXT_FIELD = /^(name|user|lib-.*|.*(sha1|_id|replid2?|version))$/;

const fieldValue = (name: string, value: string): Decoded =>
  /^-?(0|[1-9]\d*)(\.\d+)?$/.test(value) && !TEXT_FIELD.test(name) ? new NumberLiteral(value) : value;

/** The fields by section. */
export function infoContent(reply: Reply): Decoded {
  const sections = new Map<string, Map<string, Decoded>>();
  let title = "";
  for (const line of textIn(reply).split(/\r?\n/)) {
    const colon = line.indexOf(":");
    if (line.startsWith("#")) title = line.slice(1).trim();
    else if (colon > 0) {
      const name = line.slice(0, colon);
      sections.set(title, (sections.get(title) ?? new Map()).set(name, fieldValue(name, line.slice(colon + 1))));
    }
  }
  return sections;
}

export function clientsContent(reply: Reply, max: number): { readonly items: Decoded[]; readonly total: number } {
  const lines = textIn(reply).split("\n").filter(Boolean);
  const items = lines.slice(0, max).map((line) => {
    const fields = line.split(" ").map((field): [string, Decoded] => {
      const [name = "", ...value] = field.split("=");
      return [name, fieldValue(name, value.join("="))];
    });
    return new Map(fields);
  });
  return { items, total: lines.length };
}

/** Newest first. The server has already shortened long commands and arguments. */
export const slowLogContent = (reply: Reply): Decoded[] =>
  arrayIn(reply).map((entry) => {
    const [id, seconds, microseconds, ...rest] = arrayIn(entry);
    // Redis Enterprise puts the complexity before the command.
    const command = rest.find((item) => Array.isArray(item));
    const [client, clientName] = rest.slice(rest.indexOf(command ?? null) + 1);
    const label = (value: Reply | undefined) => (Buffer.isBuffer(value) ? shown(value) : null);
    return new Map<string, Decoded>([
      ["id", bigIn(id)],
      ["time", new Date(numberIn(seconds) * 1000).toJSON()],
      ["microseconds", bigIn(microseconds)],
      ["command", arrayIn(command).map((argument) => utf8(bytesIn(argument)) ?? bytesIn(argument))],
      ["client", label(client)],
      ["clientName", label(clientName)],
    ]);
  });

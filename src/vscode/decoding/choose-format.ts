import { l10n, type QuickPickItem, QuickPickItemKind, window, workspace } from "vscode";
import { COMPRESSION_NAMES, FORMAT_NAMES, formatTitle, isCompression } from "../../decoders/format-names";
import { parseChain } from "../../decoders/rule";
import { type ProtoMessage, parseProto } from "../../decoders/schemas/proto-text";
import { escapeMarkup } from "../escape-markup";
import { keepOrder } from "../keep-order";
import { localize } from "../localize";
import type { WorkspaceSchemas } from "./workspace-schemas";

interface FormatItem extends QuickPickItem {
  /** as in a rule */
  readonly format?: string;
}

/** largest number of schema files that are offered */
const MAX_FILES = 200;

/** Asks for a format: one of the list, or a typed chain such as `gzip > msgpack`. */
export async function chooseFormat(schemas: WorkspaceSchemas): Promise<string | undefined> {
  const picker = window.createQuickPick<FormatItem>();
  picker.title = l10n.t("Decode As…");
  picker.placeholder = l10n.t("Choose a format, or type several: {0}", "gzip > msgpack");
  picker.ignoreFocusOut = true;
  picker.matchOnDescription = true;
  const formats = formatItems();
  let items = formats;
  const list = () => {
    const typed = picker.value;
    const own = { label: typed, description: l10n.t("as typed"), format: typed.trim(), alwaysShow: true };
    const isOwn = isChain(typed) && !items.some(({ format }) => format === own.format);
    keepOrder(picker, isOwn).items = isOwn ? [...items, own] : items;
  };
  list();
  picker.busy = true;
  // The user may have typed something meanwhile.
  void schemaItems(schemas).then((found) => {
    items = [...found, ...formats];
    list();
    picker.busy = false;
  });
  picker.onDidChangeValue(list);
  picker.show();
  try {
    return await new Promise((resolve) => {
      picker.onDidAccept(() => resolve(picker.selectedItems[0]?.format));
      picker.onDidHide(() => resolve(undefined));
    });
  } finally {
    picker.dispose();
  }
}

/** Whether the text is a chain of formats, or a schema file that is not in the list. Single formats are in the list. */
function isChain(typed: string): boolean {
  if (!/[>.(]/.test(typed)) return false;
  try {
    parseChain(typed.trim());
    return true;
  } catch {
    return false;
  }
}

const separator = (label: string): FormatItem => ({ label, kind: QuickPickItemKind.Separator });

const formatItems = (): readonly FormatItem[] => [
  separator(l10n.t("Formats")),
  ...FORMAT_NAMES.filter((format) => !isCompression(format)).map(
    (format): FormatItem => ({ label: localize(formatTitle(format)), description: format, format }),
  ),
  separator(l10n.t("Compressed (the content is detected automatically)")),
  ...COMPRESSION_NAMES.map((format): FormatItem => ({ label: format, format })),
];

/** The schema files of the workspace; of Protobuf, an item for each message. */
async function schemaItems(schemas: WorkspaceSchemas): Promise<readonly FormatItem[]> {
  const files = await workspace.findFiles("**/*.{avsc,proto,schema.json}", "**/node_modules/**", MAX_FILES);
  const paths = files.map((file) => workspace.asRelativePath(file, false)).sort();
  const items = await Promise.all(
    paths.map(async (path): Promise<readonly FormatItem[]> => {
      if (!path.endsWith(".proto")) return [{ label: escapeMarkup(path), format: path }];
      return messagesIn((await schemas.read(path)) ?? "").map((name) => ({
        label: escapeMarkup(name),
        description: escapeMarkup(path),
        format: `${path}:${name}`,
      }));
    }),
  );
  return items.length ? [separator(l10n.t("Workspace Schemas")), ...items.flat()] : [];
}

/** The full names of all messages; none if the file cannot be parsed. */
function messagesIn(source: string): readonly string[] {
  try {
    const file = parseProto(source);
    const named = (messages: readonly ProtoMessage[], above: string): readonly string[] =>
      messages.flatMap(({ name, messages: inner }) => [above + name, ...named(inner, `${above}${name}.`)]);
    return named(file.messages, file.package && `${file.package}.`);
  } catch {
    return [];
  }
}

import { type Memento, Uri } from "vscode";
import { JSON_TYPES_KEY } from "../../../../connections/stored";
import { isRecord } from "../../../../core/collections/is-record";
import type { Command } from "../../../command-kit/command";
import { type FormChoice, openDocument, PRESERVE_FOCUS, PREVIEW } from "../../../uris";
import type { Preview } from "../../frame/preview";

/** Remembers for each type of collection whether a click opens its page or its JSON. */
export class PreferredForm {
  constructor(
    private readonly memento: Memento,
    private readonly preview: Preview,
  ) {}

  async remember(type: string, form: "page" | "json"): Promise<void> {
    const others = this.jsonTypes.filter((one) => one !== type);
    await this.memento.update(JSON_TYPES_KEY, form === "json" ? [...others, type] : others);
  }

  /** Makes the command that opens the page respect a `FormChoice` among its arguments. */
  wrap(showPage: Command): Command {
    return async (...args) => {
      const [uri, ...flags]: readonly unknown[] = args;
      const { clicked, chosen }: FormChoice = flags.find(isRecord) ?? {};
      if (chosen) await this.remember(chosen, "page");
      if (!(uri instanceof Uri) || !this.jsonTypes.includes(clicked)) return showPage(...args);
      const preview = flags.includes(PREVIEW) && this.preview.click(uri.toString());
      await openDocument(uri, { preview, preserveFocus: preview && flags.includes(PRESERVE_FOCUS) });
    };
  }

  private get jsonTypes(): readonly unknown[] {
    const stored = this.memento.get(JSON_TYPES_KEY);
    return Array.isArray(stored) ? stored : [];
  }
}

import type { FoundConnection } from "../../../core/contract/found-connection";
import type { Value } from "../../../core/contract/system";
import { type Text, text, verbatim } from "../../../core/text";
import type { LooseUrl } from "./loose-url";
import type { Options } from "./options";

/**
 * Placeholders that consoles and scripts write for a credential: `<password>`, `{{ KEY }}`, `${VAR}`, `$VAR`, `$(cmd)`,
 * `****`.
 */
const PLACEHOLDER = /^(<[\w -]{3,}>|\{\{.+\}\}|\$\{.+\}|\$\(.+\)|\$[A-Z][A-Z_]{2,}|\*{3,})$/;

/** Stands for an ignored option whose name may be a secret. */
const HIDDEN_OPTION = "…";

/** Lists the ignored options of a `FoundConnection`. Those that cannot be named are described by their kind. */
export function describeIgnored(ignored: readonly string[]): Text {
  const names = ignored.filter((name) => name !== HIDDEN_OPTION).join(", ");
  if (!ignored.includes(HIDDEN_OPTION)) return verbatim(names);
  const hidden = text("text that is not name=value (hidden, since it may be part of a password)");
  return names ? text("{0}, {1}", names, hidden) : hidden;
}

/** Collects a `FoundConnection`. Empty values are skipped, and a later value replaces an earlier one. */
export class ConnectionBuilder {
  private readonly values: Record<string, Value> = {};
  private readonly secrets: Record<string, string> = {};
  private readonly ignored = new Set<string>();
  private readonly notes: Text[] = [];

  set(field: string, value: Value | undefined): this {
    const isEmpty = value === undefined || value === "" || (typeof value === "object" && !Object.keys(value).length);
    if (!isEmpty && !this.skipsPlaceholder(field, value)) this.values[field] = value;
    return this;
  }

  secret(field: string, value: string | undefined): this {
    if (value && !this.skipsPlaceholder(field, value)) this.secrets[field] = value;
    return this;
  }

  login({ user, password }: Pick<LooseUrl, "user" | "password">): this {
    return this.set("user", user).secret("password", password);
  }

  note(note: Text): this {
    this.notes.push(note);
    return this;
  }

  ignore(name: string): this {
    this.ignored.add(name);
    return this;
  }

  /**
   * Lists the unread options as ignored. A name that does not look like an option is hidden, because it may be the rest
   * of a password.
   */
  ignoreRemaining({ remaining }: Options): this {
    for (const [name, value] of remaining) {
      const hasValue = /[^=]/.test(value) || /^[a-z]+(\.[a-z]+)+$/.test(name);
      this.ignore(hasValue && /^[\w.-]{1,80}$/.test(name) ? name : HIDDEN_OPTION);
    }
    return this;
  }

  build(system: string): FoundConnection {
    return { system, values: this.values, secrets: this.secrets, ignored: [...this.ignored], notes: this.notes };
  }

  private skipsPlaceholder(field: string, value: Value): boolean {
    if (typeof value !== "string" || !PLACEHOLDER.test(value)) return false;
    this.note(text("“{0}” is only a placeholder. Enter the real value.", field));
    return true;
  }
}

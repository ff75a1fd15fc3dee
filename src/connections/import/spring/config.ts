import { join } from "node:path";
import type { Environment } from "../../profile";
import { absolutePath } from "../build-connection";
import type { Properties } from "../context";
import { createExpander } from "../placeholders";
import { reference } from "../references";

/** Relaxed binding: `bootstrap-servers`, `bootstrapServers` and `BOOTSTRAP_SERVERS` are one name. */
export const canonical = (name: string): string => name.toLowerCase().replace(/[-_.]/g, "");

/** The properties of an application with one set of active profiles. */
export class SpringConfig {
  private readonly entries = new Map<string, { readonly name: string; readonly value: string }>();
  private readonly used = new Set<string>();
  private readonly expand = createExpander((body, nested) => this.resolve(body, nested));

  /** @param layers later ones override earlier ones */
  constructor(
    layers: readonly Properties[],
    private readonly folder: string,
    private readonly env: Environment,
    private readonly dotenv: Properties = new Map(),
  ) {
    for (const layer of layers) for (const [name, value] of layer) this.entries.set(canonical(name), { name, value });
  }

  /** The value of the first name that is set, with its placeholders resolved. */
  get(...names: readonly string[]): string | undefined {
    const key = names.map(canonical).find((name) => this.entries.has(name));
    if (key === undefined) return undefined;
    this.used.add(key);
    return this.expand(this.entries.get(key)?.value ?? "");
  }

  /** The names below a prefix, without it, in lower case with dots. */
  namesBelow(prefix: string): readonly string[] {
    const depth = prefix.split(".").length;
    const start = canonical(prefix);
    return [...this.entries].flatMap(([key, { name }]) => {
      if (!key.startsWith(start)) return [];
      const parts = name.toLowerCase().split(name.includes(".") ? "." : "_");
      return canonical(parts.slice(0, depth).join("")) === start ? parts.slice(depth).join(".") || [] : [];
    });
  }

  /** The properties whose name or unresolved value matches, and those beside them, with their placeholders resolved. */
  findWithSiblings(pattern: RegExp): Properties {
    const all = [...this.entries.values()];
    const parentOf = (name: string) => name.slice(0, name.lastIndexOf(".") + 1);
    const parents = new Set(
      all.filter(({ name, value }) => pattern.test(`${name} ${value}`)).map(({ name }) => parentOf(name)),
    );
    return new Map(
      all.filter(({ name }) => parents.has(parentOf(name))).map(({ name }) => [name, this.get(name) ?? ""]),
    );
  }

  unusedBelow(prefix: string): readonly string[] {
    return this.namesBelow(prefix).filter((name) => !this.used.has(canonical(prefix + name)));
  }

  /** The file of a resource location. Other paths than `classpath:` start at the project, where the application runs. */
  path(location: string): string {
    const [, resource] = /^classpath\*?:(.*)/.exec(location.trim()) ?? [];
    if (resource === undefined) return absolutePath(projectFolder(this.folder), location);
    return join(this.folder.replace(/[/\\]config$/, ""), resource);
  }

  private resolve(body: string, expandNested: (input: string) => string): string {
    const [, name = "", fallback] = /^([^:]*)(?::(.*))?$/s.exec(body) ?? [];
    if (name === "user.home") return "~";
    if (name === "user.dir") return projectFolder(this.folder);
    const variable = /^\w+$/.test(name) ? name : name.toUpperCase().replaceAll("-", "").replace(/\W/g, "_");
    const defined = this.dotenv.get(variable);
    if (defined !== undefined) return defined;
    if (name === "env" && /^[A-Z_\d]+$/.test(fallback ?? "")) return `\${${body}}`;
    const property = this.entries.get(canonical(name));
    // In `redis.host: ${REDIS_HOST}`, the variable is not the property itself.
    if (property && (name !== variable || property.name === name)) return expandNested(property.value);
    return fallback === undefined || this.env[variable] ? reference(variable) : expandNested(fallback);
  }
}

export const projectFolder = (folder: string): string =>
  folder.replace(/([/\\]src[/\\]\w+[/\\]resources)?([/\\]config)?$/, "");

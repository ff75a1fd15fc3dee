import type { Option } from "../../kit/connection-string/loose-url";
import { Options } from "../../kit/connection-string/options";

const OPTION = /(?<![\w.-])([\w.-]+)\s*=\s*(?:"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'|([^\s;]+))/g;

/** Reads `org.example.LoginModule required name="value" …;`. */
export function parseJaas(config: string): { readonly module: string; readonly options: Options } {
  const entries = [...config.matchAll(OPTION)].map(
    ([, name = "", double, single, bare = ""]): Option => [name, (double ?? single)?.replace(/\\(.)/g, "$1") ?? bare],
  );
  return { module: /\b(\w+)LoginModule\b/.exec(config)?.[1] ?? "", options: new Options(entries) };
}

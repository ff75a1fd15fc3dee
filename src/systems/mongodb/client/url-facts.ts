import { shown } from "../../../core/bytes";
import type { Fact } from "../../../core/contract/fact";
import { text, verbatim } from "../../../core/text";
import { ignoredOptions, type Location } from "./location";
import { LOCAL_LOOKUP } from "./srv";

/** Ignored options, and the fields of the connection that have their effect. */
const REPLACEMENTS = {
  tlsCAFile: "ca",
  tlsCertificateKeyFile: "cert + key",
  tlsCertificateKeyFilePassword: "keyPassword",
  tlsAllowInvalidHostnames: "verifyHostname",
  proxyHost: "proxy",
};

/** Adds where the connection differs from what its URL or its route suggests. */
export function withUrlFacts(known: readonly Fact[], location: Location, hasRoute: boolean): readonly Fact[] {
  const facts = [...known];
  if (location.srv && hasRoute) facts.push({ label: verbatim("DNS"), value: LOCAL_LOOKUP });
  const ignored = ignoredOptions(location);
  if (ignored.length) facts.push({ label: text("Ignored URL options"), value: verbatim(shown(ignored.join(", "))) });
  const replaced = Object.entries(REPLACEMENTS)
    .filter(([option]) => ignored.includes(option.toLowerCase()))
    .map(([option, field]) => `${option} → ${field}`);
  if (replaced.length) facts.push({ label: text("Fields to use instead"), value: verbatim(replaced.join(", ")) });
  return facts;
}

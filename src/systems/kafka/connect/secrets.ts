// Connect returns configurations with their passwords, and exceptions repeat them.
import { unescape as percentDecode } from "node:querystring";
import { HIDDEN, isCommonText, listBase64Forms, listEscapedForms } from "../../../core/secrets/known-secrets";
import { findSecretForms, type SecretRange } from "../../../core/secrets/secret-forms";
import { isSecretName, PRIVATE_KEY_START } from "../../../core/secrets/secret-names";

export type ConnectorConfig = Readonly<Record<string, string | null>>;

/** Secrets of Kafka's clients and of connectors that the general names do not cover. */
const SECRET_SETTING =
  /(?:jaas.config|user.?info|keyfile|keytab.base64|license|webhook.?url|\b(?:auth|sas|sig|signature)|(?:keystore|ssl|tls|sas|license|service|client|app|application|subscription|shared|function|storage).?key)$/i;
/** Values that reveal nothing: switches, and references to a config provider such as `${file:/run/db:password}`. */
const HARMLESS = /^(?:|true|false|null|\$\{\w+:[^}]*\})$/i;
/** Settings whose values are known anyway, so that a gap in them would reveal an equal password. */
const PUBLIC_SETTING = /^(?:name|topics|connector\.class|tasks\.max)$|\.credentials\.source$/;

/** The password in a URL, where it is not a port, and in Oracle's `thin:user/password@host`. */
const URL_PASSWORD =
  /:\/\/[^\s/:]{0,256}:(?!\d{1,5}[/?;,])((?:(?!:\/\/)\S){1,2048})@|:(?:thin|oci):[^\s/@]{1,256}\/(\S{1,256})@/dg;
/** It ends with its last line, so that a stack trace keeps the causes after it. */
const PRIVATE_KEY = new RegExp(`(${PRIVATE_KEY_START}[\\s\\S]*?(?:-----END [A-Z ]{0,40}-----|$))`, "dg");
/** A line of a key's Base64, also after an escaped line break. */
const KEY_LINE = /(?<!\\)[A-Za-z\d+/=]{16,}/g;
const ASSIGNED_NAME = /(?<![\w.-])([\w.-]{1,200})\\?["']? {0,8}[=:] {0,8}(?:(?:Bearer|Basic|Token|Splunk|ApiKey) )?/gi;
const ASSIGNED_VALUE =
  /"((?:[^"\\]|\\.){0,65536})"|'([^']*)'|(\$\{[^}]*\})|\{((?:[^}]|\}\}){0,2048})\}|([^\s&;]+?)(?=,?\s|[&;]|$)/dy;

/** Max forms of secrets times characters in which they are searched. Beyond it, whole texts are hidden. */
const MAX_SEARCHED = 200_000_000;
const MAX_TEXT_LENGTH = 1024 * 1024;

const namesSecret = (name: string): boolean =>
  !PUBLIC_SETTING.test(name) &&
  !/(?:Exception|Error|\.java|\.scala|\.kt)$/.test(name) &&
  (isSecretName(name) || SECRET_SETTING.test(name));

/** Hides the secrets of one connector in its configuration and its stack traces. */
export class ConnectorSecrets {
  /** Each form of each secret, and whether it only counts as a whole word. */
  private readonly forms = new Map<string, boolean>();
  private searched = 0;

  constructor(private readonly config: ConnectorConfig) {
    for (const [name, value] of Object.entries(config)) {
      if (!value || HARMLESS.test(value) || value.length > MAX_TEXT_LENGTH) continue;
      if (namesSecret(name)) this.add(value.trim());
      if (/user.?info$/i.test(name)) this.add(value.slice(value.indexOf(":") + 1));
      if (namesSecret(name)) this.add(/^(?:Bearer|Basic) (\S+)$/i.exec(value)?.[1] ?? "");
      // A parser that fails quotes the key without its first and last line.
      for (const [key] of value.matchAll(PRIVATE_KEY))
        for (const [line] of key.matchAll(KEY_LINE)) this.forms.set(line, false);
      for (const span of findEmbedded(value)) {
        this.add(value.slice(...span));
        // The last `@` of a URL may belong to an option.
        if (value[span[1]] === "@") this.add(value.slice(span[0], value.indexOf("@", span[0])));
      }
    }
  }

  maskConfig(): ConnectorConfig {
    const mask = (name: string, value: string | null) => {
      if (!value || HARMLESS.test(value) || PUBLIC_SETTING.test(name)) return value;
      return namesSecret(name) ? HIDDEN : this.mask(value);
    };
    return Object.fromEntries(Object.entries(this.config).map(([name, value]) => [name, mask(name, value)]));
  }

  mask(source: string): string {
    this.searched += this.forms.size * (source.length + 20);
    if (source.length > MAX_TEXT_LENGTH || this.searched > MAX_SEARCHED) return HIDDEN;
    const hidden = new Uint8Array(source.length + 1);
    for (const span of findEmbedded(source)) hidden.fill(1, ...span);
    for (const [form, isWord] of this.forms)
      for (let at = source.indexOf(form); at >= 0; at = source.indexOf(form, at + form.length))
        if (!isWord || standsAlone(source, at, at + form.length)) hidden.fill(1, at, at + form.length);
    let [masked, from] = ["", 0];
    for (let at = hidden.indexOf(1); at >= 0; at = hidden.indexOf(1, from)) {
      masked += source.slice(from, at) + HIDDEN;
      from = hidden.indexOf(0, at);
    }
    return masked + source.slice(from);
  }

  private add(written: string): void {
    if (HARMLESS.test(written)) return;
    for (const secret of new Set([written, percentDecode(written)])) {
      const isWord = isCommonText(secret);
      // Java's URLEncoder also encodes `!'()~`.
      const formEncoded = new URLSearchParams({ "": secret }).toString().slice(1);
      for (const form of [...listEscapedForms(secret), formEncoded]) this.forms.set(form, isWord);
      for (const form of listBase64Forms(secret)) if (form.length >= 8) this.forms.set(form, false);
    }
  }
}

/** The password "debezium" stays in `io.debezium.Task`, where the gap would reveal it. */
const standsAlone = (source: string, start: number, end: number): boolean =>
  !/\w\.?$/.test(source.slice(Math.max(0, start - 2), start)) && !/^\.?\w/.test(source.slice(end, end + 2));

/** The secrets that have a known form, and those that a text marks itself: in URLs, JDBC options, JAAS entries, headers, JSON and PEM. */
function findEmbedded(source: string): readonly SecretRange[] {
  const matches: (RegExpExecArray | null)[] = [URL_PASSWORD, PRIVATE_KEY].flatMap((pattern) => [
    ...source.matchAll(pattern),
  ]);
  let end = 0;
  for (const { 0: assignment, 1: name = "", index } of source.matchAll(ASSIGNED_NAME)) {
    // Neither `//auth:8080` nor the path in `${file:/run/secrets:user}` is an assignment.
    if (index < end || (source[index - 1] === "/" && assignment.endsWith(":")) || !namesSecret(name)) continue;
    ASSIGNED_VALUE.lastIndex = index + assignment.length;
    matches.push(ASSIGNED_VALUE.exec(source));
    end = ASSIGNED_VALUE.lastIndex;
  }
  const marked = matches.flatMap((match) => {
    const span = match?.indices?.slice(1).find(Boolean);
    return span && !HARMLESS.test(source.slice(...span)) ? [span] : [];
  });
  return [...marked, ...findSecretForms(source)];
}

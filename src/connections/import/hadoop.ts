import { dirname, join } from "node:path";
import { parseXml, XmlElement, XmlError } from "@rgrove/parse-xml";
import type { FoundConnection } from "../../core/contract/found-connection";
import { type Text, text } from "../../core/text";
import { buildConnection, isTrue, splitList } from "./build-connection";
import { type ImportContext, skipped } from "./context";
import { createExpander, type Lookup, shellVariables } from "./placeholders";

export const SITE_FILES = ["core-site.xml", "hdfs-site.xml"];

/** Imports one connection for each nameservice of a configuration folder. */
export async function importHadoop(files: readonly string[], context: ImportContext): Promise<void> {
  const file = files.at(-1) ?? "";
  const siblings = ["ssl-client.xml", ...SITE_FILES].map((name) => join(dirname(file), name));
  const properties = new Map<string, { readonly value: string; readonly isFinal: boolean }>();
  const ignored: string[] = [];
  for (const path of new Set([...siblings, ...files])) {
    for (const element of (await context.load(path, parseConfiguration)) ?? []) {
      if (element.name.endsWith(":include")) ignored.push(element.name);
      const part = (tag: string) =>
        childElements(element)
          .find(({ name }) => name === tag)
          ?.text.trim() ?? element.attributes[tag];
      const [name, value] = [part("name"), part("value")];
      if (name && value && !properties.get(name)?.isFinal)
        properties.set(name, { value, isFinal: isTrue(part("final")) });
    }
  }
  const fromEnvironment = shellVariables(() => undefined, context.env);
  const expand = createExpander((body, nested) => {
    if (body.startsWith("env.")) return fromEnvironment(body.slice("env.".length), nested);
    const property = properties.get(body);
    if (property) return nested(property.value);
    return body === "user.home" ? "~" : `\${${body}}`;
  });
  const get: Lookup = (name) => expand(properties.get(name)?.value ?? "") || undefined;
  const services = splitList(get("dfs.nameservices"));
  for (const section of services.length ? services : [undefined])
    await context.section({ file, section }, () => nameservice(get, section, ignored));
}

function parseConfiguration(content: string): readonly XmlElement[] {
  try {
    const { root } = parseXml(content.trimStart(), { ignoreUndefinedEntities: true });
    return root ? childElements(root) : [];
  } catch (error) {
    throw error instanceof XmlError ? skipped(text("Invalid {0} in line {1}.", "XML", error.line)) : error;
  }
}

const childElements = ({ children }: XmlElement) => children.filter((child) => child instanceof XmlElement);

function nameservice(get: Lookup, service: string | undefined, ignored: readonly string[]): FoundConnection[] {
  const isSecure = /HTTPS/i.test(get("dfs.http.policy") ?? "");
  const ids = service ? splitList(get(`dfs.ha.namenodes.${service}`)) : [];
  const suffixes = ids.length ? ids.map((id) => `.${service}.${id}`) : [service ? `.${service}` : ""];
  const nodes = suffixes.flatMap((suffix) => nameNode(get, suffix, isSecure) ?? []);
  const [url, ...standby] = nodes.map((node) => node.url);
  if (!url && service) throw skipped(text("The nameservice has no NameNode address."));
  if (!url) return [];
  const notes = nodes.flatMap(({ note }) => note ?? []);
  if (nodes.length < suffixes.length) notes.push(text("Some NameNodes have no address."));
  if (/^false$/i.test(get("dfs.webhdfs.enabled") ?? "")) notes.push(text("WebHDFS is disabled in this configuration."));
  const auth = /^kerberos$/i.test(get("hadoop.security.authentication") ?? "") ? "kerberos" : undefined;
  const trustStore = isSecure ? get("ssl.client.truststore.location") : undefined;
  const secrets = { trustStorePassword: trustStore && get("ssl.client.truststore.password") };
  return [buildConnection("hdfs", { values: { url, standby, auth, trustStore }, secrets, ignored, notes })];
}

function nameNode(get: Lookup, suffix: string, isSecure: boolean): { url: string; note?: Text } | undefined {
  const defaultFs = suffix ? "" : (get("fs.defaultFS") ?? get("fs.default.name") ?? "");
  const [, protocol, authority] = /^(hdfs|s?webhdfs):\/\/([^/]+)/.exec(defaultFs) ?? [];
  const scheme = isSecure || protocol === "swebhdfs" ? "https" : "http";
  const key = `dfs.namenode.${scheme}-address`;
  const general = get(key) ?? get(`dfs.${scheme}.address`) ?? (protocol === "hdfs" ? undefined : authority);
  const web = splitAddress(suffix ? get(key + suffix) : general);
  const rpc = splitAddress(get(`dfs.namenode.rpc-address${suffix}`) ?? authority);
  // The wildcard says where the server binds, not how it is reached.
  const hosts = [web.host, rpc.host].filter(Boolean);
  if (!hosts.length) return undefined;
  const host = hosts.find((name) => name !== "0.0.0.0") ?? "localhost";
  const port = web.port ?? splitAddress(general).port;
  const usual = scheme === "https" ? "9871" : "9870";
  const note = port ? undefined : text("The port is assumed to be {0}, the default of Hadoop 3.", usual);
  return { url: `${scheme}://${host}:${port ?? usual}`, note };
}

function splitAddress(address = ""): { host?: string; port?: string } {
  const [, host, port] = /^(?:\w+:\/\/)?(.*?)(?::(\d+|\$\{[\w.:-]+\}))?$/.exec(address) ?? [];
  return { host, port };
}

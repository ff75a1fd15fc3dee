import type { FoundConnection } from "../core/contract/found-connection";
import type { Values } from "../core/contract/system";
import { cassandraSyntax } from "./cassandra/connection-string";
import { hdfsSyntax } from "./hdfs/connection-string";
import { kafkaSyntax } from "./kafka/connection-string/syntax";
import type { AddressRules } from "./kit/connection-string/address-rules";
import { type LooseUrl, parseLooseUrl } from "./kit/connection-string/loose-url";
import { withMaskedReferences } from "./kit/connection-string/masked-references";
import { parsePortForward } from "./kit/connection-string/port-forward";
import type { ConnectionSyntax } from "./kit/connection-string/syntax";
import { unquote, unwrap } from "./kit/connection-string/unwrap";
import { memcachedSyntax } from "./memcached/connection-string";
import { mongodbSyntax } from "./mongodb/connection-string";
import { rabbitmqSyntax } from "./rabbitmq/connection-string";
import { redisSyntax } from "./redis/connection-string";
import { zookeeperSyntax } from "./zookeeper/connection-string";

/**
 * The connection string parsers of all systems. They are not part of `System`, so that none is loaded at activation.
 */
const SYNTAXES = [
  hdfsSyntax,
  redisSyntax,
  kafkaSyntax,
  rabbitmqSyntax,
  memcachedSyntax,
  mongodbSyntax,
  cassandraSyntax,
  zookeeperSyntax,
];

/**
 * Max length of the input. The wizard parses at each keystroke, so the work must be bounded.
 * @limit Views | A connection string | {count} characters
 */
const MAX_LENGTH = 16_384;

/**
 * Reads a URL, a list of hosts, a client's command line or its properties. Never contacts a server or reads a file.
 * @param systemHint the only system to consider
 * @returns the possible readings: none if the input is not understood, several if it is ambiguous
 */
export function parseConnectionString(input: string, systemHint?: string): readonly FoundConnection[] {
  return input.length > MAX_LENGTH ? [] : withMaskedReferences((mask) => parseReadings(mask(input), systemHint));
}

function parseReadings(input: string, systemHint: string | undefined): readonly FoundConnection[] {
  const syntaxes = SYNTAXES.filter(({ system }) => systemHint === undefined || system === systemHint);
  const { name, value } = unwrap(input);
  for (const form of new Set([unquote(input), value])) {
    const found = syntaxes.flatMap((syntax) => syntax.fromText?.(form)?.build(syntax.system) ?? []);
    if (found.length) return found;
  }
  const forward = parsePortForward(value);
  const url = parseLooseUrl(forward?.address ?? value);
  // The value of `REDIS_PASSWORD=…` looks like a host name.
  if (!url || (!url.scheme && /(pass(word)?|pwd|secret|token|key|auth)$/i.test(name))) return [];
  // The far end of a port forward tells the system.
  const telling: LooseUrl = forward ? { ...url, hosts: [{ host: forward.resource, port: forward.remotePort }] } : url;
  const readings = syntaxes.flatMap((syntax) => {
    const found = acceptsScheme(syntax, url) ? syntax.fromUrl(url)?.build(syntax.system) : undefined;
    return found ? [{ found, score: evidenceFor(syntax, telling, name) }] : [];
  });
  const best = Math.max(...readings.map(({ score }) => score));
  return readings.filter(({ score }) => score === best).map(({ found }) => found);
}

/** See `ConnectionSyntax.loginFields`. */
export const loginFields = (system: string, values: Values): readonly string[] | undefined =>
  SYNTAXES.find((syntax) => syntax.system === system)?.loginFields?.(values);

export const findAddressRules = (system: string): AddressRules =>
  SYNTAXES.find((syntax) => syntax.system === system)?.addressRules ?? {};

const acceptsScheme = ({ schemes, isHttp = false }: ConnectionSyntax, { scheme }: LooseUrl): boolean =>
  scheme === "" || schemes.test(scheme) || (/^https?$/.test(scheme) ? isHttp : scheme === "tcp" && !isHttp);

/**
 * Scores how well a URL fits a system. Each clue outweighs all later ones together:
 * `KAFKA_ZOOKEEPER_CONNECT=kafka-1:2181` is ZooKeeper.
 */
function evidenceFor({ pages, ports, keywords }: ConnectionSyntax, url: LooseUrl, name: string): number {
  const [{ host, port = 0 }] = url.hosts;
  const clues = [
    pages?.test(`${url.path}#${url.fragment}`),
    keywords.test(name),
    ports.includes(port),
    keywords.test(host),
  ];
  return clues.reduce((score, clue) => score * 2 + (clue ? 1 : 0), 0);
}

/** Separates the login from the URL of a proxy or a registry. Returns undefined if the URL has no password. */
export function splitUrlLogin(input: string): { url: string; user: string; password: string } | undefined {
  const { scheme, user = "", password } = parseLooseUrl(input) ?? {};
  return scheme && password
    ? { url: `${scheme}://${input.slice(input.lastIndexOf("@") + 1)}`, user, password }
    : undefined;
}

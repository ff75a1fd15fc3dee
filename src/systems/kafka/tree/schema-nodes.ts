import type { Address } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { Fact } from "../../../core/contract/fact";
import type { Node, Page, PageRequest } from "../../../core/contract/system";
import { coverageOf, gap } from "../../../core/coverage";
import { Failure } from "../../../core/failure";
import { count, text, verbatim } from "../../../core/text";
import { SEE_CURRENT_STATE } from "../../../core/wording/advice";
import { buildPage, compareNumbers, filtered, sliceNames, slicePage } from "../../kit/paging";
import { addressIn, type CallContext } from "../call-context";
import { readVersion, requireSubjects } from "../documents/read-version";
import { describeLevel, formatLevel } from "../registry/compatibility-level";
import { SCHEMAS, type SchemaTarget, type SubjectTarget } from "../target";

/** Costs no request, so that a slow registry delays no other row. @param topic absent: the list of all subjects */
export const schemasNode = (call: CallContext, topic?: string): Node => ({
  address: schemaAddress(call, topic),
  kind: "kafka.schemas",
  label: "Schemas",
  title: text("Schemas"),
  icon: "symbol-structure",
  ...(topic !== undefined && { tone: "muted" }),
  expandable: true,
  readable: false,
  role: text("list of subjects"),
});

export async function schemaPage(call: CallContext, target: SchemaTarget, request: PageRequest): Promise<Page> {
  if (target.is === "version") return buildPage([]);
  if (target.is === "subject") return versionPage(call, target, request);
  const { ofTopic } = target;
  const isFresh = request.cursor === undefined || request.refresh === true;
  const names =
    ofTopic === undefined
      ? await requireSubjects(call).names(call.cluster.signal, isFresh)
      : await topicSubjects(call, ofTopic);
  // Like its partitions, the subjects of a topic are not filtered.
  const wanted = filtered(names, ofTopic === undefined ? request.filter : undefined, (name) => name);
  const piece = sliceNames(wanted, request, (name) => name);
  const page = buildPage(
    piece.items.map((subject) => subjectNode(call, { is: "subject", subject, ofTopic })),
    piece,
  );
  // Registries truncate the list without saying so: Apicurio at 1,000 subjects by default.
  if (names.length === 0 || names.length % 1_000 !== 0) return page;
  const why = text("The registry listed exactly {0} subjects, which may be its limit.", count(names.length));
  return { ...page, coverage: coverageOf(page.nodes.length, gap(why)) };
}

const subjectNames = (topic: string): readonly string[] => [`${topic}-key`, `${topic}-value`];

/** Asks for both names, since the list of all subjects may be large, truncated or denied. */
export async function topicSubjects(call: CallContext, topic: string): Promise<readonly string[]> {
  const names = subjectNames(topic);
  const versions = await Promise.all(names.map((name) => requireSubjects(call).versions(name, call.cluster.signal)));
  const found = names.filter((_, index) => versions[index]?.length);
  if (!found.length) await requireSubjects(call).assertReachable(call.cluster.signal);
  return found;
}

async function versionPage(call: CallContext, target: SubjectTarget, request: PageRequest): Promise<Page> {
  const versions = await requireSubjects(call).versions(target.subject, call.cluster.signal);
  if (!versions.length)
    throw new Failure({
      code: "notFound",
      what: text("There is no subject {0}.", target.subject),
      fix: SEE_CURRENT_STATE,
    });
  const piece = slicePage(versions, request, String, (one, other) => compareNumbers(other, one));
  return buildPage(
    piece.items.map((version) => versionNode(call, target, version, version === versions[0])),
    piece,
  );
}

export async function findSchemaNode(call: CallContext, target: SchemaTarget): Promise<Node | undefined> {
  const { ofTopic } = target;
  if (!call.subjects) return undefined;
  if (target.is === "schemas") return schemasNode(call, ofTopic);
  if (ofTopic !== undefined && !subjectNames(ofTopic).includes(target.subject)) return undefined;
  const versions = await call.subjects.versions(target.subject, call.cluster.signal);
  if (target.is === "subject") return versions.length ? subjectNode(call, target) : undefined;
  const { version } = target;
  return versions.includes(version) ? versionNode(call, target, version, version === versions[0]) : undefined;
}

const subjectNode = (call: CallContext, { subject, ofTopic }: SubjectTarget): Node => ({
  address: schemaAddress(call, ofTopic, subject),
  kind: "kafka.subject",
  label: shown(subject),
  ...(shown(subject) !== subject && { name: subject }),
  icon: "symbol-structure",
  expandable: true,
  readable: true,
  role: text("subject"),
});

const versionNode = (
  call: CallContext,
  { subject, ofTopic }: SubjectTarget,
  version: number,
  isLatest: boolean,
): Node => ({
  address: schemaAddress(call, ofTopic, subject, `v${version}`),
  kind: "kafka.version",
  label: `v${version}`,
  ...(isLatest && { detail: [text("latest")] }),
  icon: "versions",
  expandable: false,
  readable: true,
  role: text("schema version"),
});

export async function schemaFacts(call: CallContext, target: SchemaTarget): Promise<readonly Fact[]> {
  if (target.is === "schemas") {
    const value = target.ofTopic
      ? verbatim(subjectNames(target.ofTopic).join(", "))
      : text("all in the schema registry");
    return [{ label: text("Subjects"), value }];
  }
  const [{ type, version, id, references }, level] = await Promise.all([
    readVersion(call, target),
    target.is === "subject" ? requireSubjects(call).level(target.subject, call.cluster.signal) : undefined,
  ]);
  const referenced = references.map((reference) => `${reference.subject} v${reference.version}`).join(", ");
  return [
    { label: text("Subject"), value: verbatim(target.subject) },
    { label: target.is === "subject" ? text("Latest version") : text("Version"), value: verbatim(String(version)) },
    ...(id === undefined ? [] : [{ label: text("Schema ID"), value: verbatim(String(id)) }]),
    { label: text("Type"), value: verbatim(type) },
    ...(referenced ? [{ label: text("References"), value: verbatim(referenced) }] : []),
    ...(level ? [{ label: text("Compatibility"), value: formatLevel(level), brief: describeLevel(level) }] : []),
  ];
}

const schemaAddress = (call: CallContext, topic: string | undefined, ...names: readonly string[]): Address =>
  addressIn(call, ...(topic === undefined ? [] : ["topics", topic]), SCHEMAS, ...names);

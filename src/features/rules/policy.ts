// The setting `clusterObserver.findings`: the user's levels of rules, and the findings that they have accepted.
import { isRecord } from "../../core/collections/is-record";
import { textGlobber } from "../../core/names/matcher";
import { findNearestName } from "../../core/names/nearest-name";
import { type Text, text } from "../../core/text";
import { RULE_IDS } from "./catalog";
import { RULE_LEVELS, type RuleLevel, type Severity } from "./level";

export interface IgnoreEntry {
  readonly rule: string;
  /** A subject or a glob of subjects. Without it, the entry covers the whole rule. */
  readonly subject?: string;
  readonly reason: string;
}

interface RuledFinding {
  readonly rule: string;
  readonly subject?: string;
  readonly name?: string;
  readonly severity: Severity;
}

/** The only known name whose first words are close to this one, as `lock-expired-in-use` for `lock-expird`. */
function findByStart(name: string, known: readonly string[]): string | undefined {
  const words = name.split("-").length;
  const found = known.filter((one) => findNearestName(name, [one.split("-", words).join("-")]));
  return words > 1 && found.length === 1 ? found[0] : undefined;
}

/** The error for a name that is not among the known ones. */
function checkName(
  name: unknown,
  known: readonly string[],
  otherwise = text("It must be one of {0}.", known.join(", ")),
): Text | undefined {
  if (typeof name === "string" && known.includes(name)) return undefined;
  const nearest = typeof name === "string" && (findNearestName(name, known) ?? findByStart(name, known));
  return nearest ? text("“{0}” is unknown. Did you mean {1}?", name, nearest) : otherwise;
}

export const checkRuleId = (rule: unknown): Text | undefined =>
  checkName(
    rule,
    RULE_IDS,
    text("It must be the ID of a rule, such as no-expiry, lag-stopped, lock-leaked or evictions."),
  );

const checkText = (value: unknown): Text | undefined =>
  typeof value === "string" && value.trim() ? undefined : text("It must be a text that is not empty.");

export class FindingPolicy {
  /** Errors in the setting. An entry that has one is not applied, so a mistake hides no finding. */
  readonly problems: Text[] = [];
  private readonly levels = new Map<string, RuleLevel>();
  private readonly ignores: { readonly rule: string; matches(subject: string): boolean }[] = [];

  /** @param values the raw setting in each scope. The last level of a rule wins, and all ignores apply. */
  constructor(values: readonly unknown[]) {
    for (const value of values) {
      if (value === undefined || !this.checkObject("", value)) continue;
      this.checkMembers("", value, ["rules", "ignore"]);
      const { rules = {}, ignore = [] } = value;
      if (this.checkObject(".rules", rules))
        for (const [rule, level] of Object.entries(rules)) this.addLevel(rule, level);
      if (Array.isArray(ignore)) for (const [at, entry] of ignore.entries()) this.addIgnore(`.ignore[${at}]`, entry);
      else this.check(".ignore", text("It must be a list."));
    }
  }

  /** Replaces the severity of each finding with its level, drops those that are off, and puts the most severe first. */
  apply<F extends RuledFinding>(findings: readonly F[]): readonly F[] {
    return findings
      .flatMap((finding) => {
        const severity = this.findLevel(finding);
        return severity === "off" ? [] : [{ ...finding, severity }];
      })
      .sort((one, other) => RULE_LEVELS.indexOf(one.severity) - RULE_LEVELS.indexOf(other.severity));
  }

  get isEmpty(): boolean {
    return this.levels.size + this.ignores.length === 0;
  }

  findLevel({ rule, subject = "", name = subject, severity }: RuledFinding): RuleLevel {
    if (this.ignores.some((entry) => entry.rule === rule && [subject, name].some(entry.matches))) return "off";
    return this.levels.get(rule) ?? severity;
  }

  private addLevel(rule: string, level: unknown): void {
    if (this.check(`.rules.${rule}`, checkRuleId(rule) ?? checkName(level, RULE_LEVELS)))
      this.levels.set(rule, level as RuleLevel);
  }

  private addIgnore(path: string, entry: unknown): void {
    if (!this.checkObject(path, entry) || !this.checkMembers(path, entry, ["rule", "subject", "reason"])) return;
    const { rule, subject = "*", reason } = entry;
    const isValid =
      this.check(`${path}.rule`, checkRuleId(rule)) &&
      this.check(`${path}.subject`, checkText(subject)) &&
      this.check(`${path}.reason`, checkText(reason));
    if (!isValid) return;
    const glob = textGlobber(String(subject));
    // A subject that is copied from a finding may have brackets or backslashes, and must match without escapes.
    this.ignores.push({ rule: String(rule), matches: (other) => other === subject || glob(other) });
  }

  private checkObject(path: string, value: unknown): value is Readonly<Record<string, unknown>> {
    return isRecord(value) || this.check(path, text("It must be an object."));
  }

  private checkMembers(path: string, value: object, known: readonly string[]): boolean {
    return Object.keys(value).every((name) => this.check(`${path}.${name}`, checkName(name, known)));
  }

  /** Records a problem, and returns true if there is none. */
  private check(path: string, problem: Text | undefined): boolean {
    if (problem)
      this.problems.push(text("The setting {0} is invalid. {1}", `clusterObserver.findings${path}`, problem));
    return !problem;
  }
}

import type { Finding } from "../../../core/contract/health";
import { plural } from "../../../core/text";

const MAX_PER_RULE = 20;

/** Keeps the first findings of each rule, and counts the rest. */
export class BoundedFindings {
  private readonly rules = new Map<string, { readonly first: Finding[]; total: number }>();

  add(finding: Finding): void {
    const rule = this.rules.get(finding.rule) ?? { first: [], total: 0 };
    this.rules.set(finding.rule, rule);
    if (rule.total++ < MAX_PER_RULE) rule.first.push(finding);
  }

  list(): Finding[] {
    return [...this.rules.values()].flatMap(({ first, total }) => {
      const [model] = first;
      if (!model || total === first.length) return first;
      const { rule, severity, fix } = model;
      return [
        ...first,
        {
          rule,
          severity,
          fix,
          text: plural(total - first.length, "1 more is not listed.", "{0} more are not listed."),
        },
      ];
    });
  }
}

import type { Field, Values } from "../../../core/contract/system";
import { withoutLogin } from "../../../core/secrets/known-secrets";
import { text } from "../../../core/text";
import { type FieldProblem, fieldEntries, formatHostPort, parseHostPort } from "../fields";

const STRATEGIES = ["round-robin", "random", "weighted"] as const;
export type Strategy = (typeof STRATEGIES)[number];

export const BALANCE_FIELDS: readonly Field[] = [
  {
    name: "balance",
    type: "text",
    label: text("Load balancing"),
    help: text("How reads are spread over the nodes that can serve them: in turn, at random, or by “weights”."),
    options: STRATEGIES,
    advanced: true,
  },
  {
    name: "weights",
    type: "map",
    hasNumbers: true,
    label: text("Node weights"),
    help: text(
      "The share of reads for each host:port if “balance” is “weighted”. The default is 1; 0 excludes a node.",
    ),
    placeholder: "10.0.0.2:6379",
    advanced: true,
  },
];

export const readStrategy = (values: Values): Strategy | undefined => STRATEGIES.find((one) => one === values.balance);

/** The weights of the nodes, by `host:port`. */
export const readWeights = (values: Values): ReadonlyMap<string, number> =>
  new Map(
    fieldEntries(values.weights).flatMap(([node, weight]) => {
      const server = parseHostPort(node);
      return server ? [[formatHostPort(server), Number(weight)] as const] : [];
    }),
  );

export function checkBalance(values: Values): FieldProblem {
  const entries = fieldEntries(values.weights);
  const wrong = entries.find(([node, weight]) => !parseHostPort(node) || !/^\d{1,6}(\.\d+)?$/.test(weight.trim()));
  if (wrong) {
    const entry = wrong.map(withoutLogin).join(" → ");
    return { field: "weights", why: text("must map host:port to a number from 0 to 999999, not {0}", entry) };
  }
  const nodes = entries.flatMap(([node]) => parseHostPort(node) ?? []).map(formatHostPort);
  const repeated = nodes.find((node, index) => nodes.indexOf(node) !== index);
  if (repeated) return { field: "weights", why: text("names {0} twice", repeated) };
  if (entries.length && readStrategy(values) !== "weighted") {
    return { field: "weights", why: text("requires “balance” to be “weighted”") };
  }
  return undefined;
}

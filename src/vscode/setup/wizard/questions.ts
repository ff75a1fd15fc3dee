import type { Problem } from "../../../connections/profile";
import type { Field } from "../../../core/contract/system";
import { joinSentences, type Text } from "../../../core/text";
import { loginFields } from "../../../systems/connection-strings";
import { type Answer, applyAnswer } from "./answer";
import { checkConnection, type DraftConnection, isSet } from "./draft";

/** The state of a series of questions. Immutable, so that “Back” restores it. */
export interface Agenda {
  /** the fields to ask for in any case */
  readonly wanted: readonly string[];
  /** the fields that were answered, perhaps with "not set" */
  readonly settled: readonly string[];
  /** the fields that were needed before the series; their secrets may be stored already */
  readonly neededBefore?: readonly string[];
}

export function agendaOfNew({ system, values }: DraftConnection): Agenda {
  // Where the mechanism decides, a user and a password are asked for only if it needs them.
  const conditional = loginFields(system.id, values) ? ["user", "password"] : [];
  const basic = system.fields.filter(({ advanced, name }) => !advanced && !conditional.includes(name));
  return { wanted: basic.map(({ name }) => name), settled: [] };
}

export const agendaAfterChange = (connection: DraftConnection): Agenda => ({
  wanted: [],
  settled: [],
  neededBefore: neededFields(connection),
});

/** The next field to ask for: a wanted one, one that the login needs, or one that makes the connection invalid. */
export function nextField(connection: DraftConnection, agenda: Agenda): Field | undefined {
  const { fields } = connection.system;
  const missing = neededFields(connection).filter(
    (name) => !isSet(connection, name) && !isSet(connection, `${name}Command`) && !agenda.neededBefore?.includes(name),
  );
  const { checked, problems } = checkConnection(connection, "user");
  const invalid = checked ? [] : fields.filter((field) => problems.some((problem) => isAbout(problem, field)));
  const named = [...agenda.wanted, ...missing].flatMap((name) => fields.find((field) => field.name === name) ?? []);
  return [...named, ...invalid].find(({ name }) => !agenda.settled.includes(name));
}

/** The fields of the login, and the passwords of the users and stores that are set. */
function neededFields({ system, values }: DraftConnection): readonly string[] {
  const usesPassword = values.user && system.fields.some(({ name, advanced }) => name === "password" && !advanced);
  const passwords = Object.entries(values).flatMap(([name, value]) => {
    if (name.endsWith("Store") || (name === "proxy" && String(value).includes("@"))) return [`${name}Password`];
    return /(\.u|U)ser$/.test(name) ? [name.replace(/user$/, "password").replace(/User$/, "Password")] : [];
  });
  return [...(loginFields(system.id, values) ?? (usesPassword ? ["password"] : [])), ...passwords];
}

/** Removes the fields of the previous login mechanism, which the new one would reject. */
export function dropUnusedLogin(connection: DraftConnection, { neededBefore = [] }: Agenda): void {
  const needed = neededFields(connection);
  for (const name of neededBefore.filter((name) => !needed.includes(name))) {
    delete connection.values[name];
    delete connection.secrets[name];
  }
}

/** Why an answer cannot be accepted. An optional field can always be cleared, or `cert` and `key` would lock each other. */
export function answerProblem(connection: DraftConnection, field: Field, answer: Answer): Text | undefined {
  if (answer.value === undefined && !answer.found) return answer.why;
  const changed = { ...connection, values: { ...connection.values }, secrets: {} };
  applyAnswer(changed, field, answer);
  const problem = checkConnection(changed, "user").problems.find((problem) => isAbout(problem, field));
  return problem && joinSentences(field.label, problem.why);
}

function isAbout(problem: Problem, { name, alias }: Field): boolean {
  const written = problem.field.replace(/^connections\[\d+\]\.|\[\d+\]$/g, "");
  return written === name || written === alias;
}

// Messages are written for the editor. One that names a command, a setting or an option also carries its words for
// readers without a window. This file has the advice that several places give.
import { advise, type Message, text } from "../text";

/** An option of an operation, as each reader writes it: `matchCase` is `--match-case` in a terminal. */
export const nameOption = (name: string, isSwitch = false): Message =>
  advise(text("the option “{0}”", name), {
    outside: `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`,
    agent: isSwitch ? `${name}: true` : name,
  });

/** What stands for a field of a profile when the address is a connection string. */
const FIELD_SOURCES = new Map([
  ...["url", "brokers", "servers"].map((name) => [name, "the connection string"] as const),
  ["spark", "SPARK_REMOTE"],
]);

/** Where the reader corrects a field of the connection. */
export function nameField(name: string): Message {
  const source = FIELD_SOURCES.get(name);
  return advise(text("the field “{0}”", name), source ? { connectionString: source } : {});
}

export const readAs = (format: string): Message =>
  advise(text("read it as “{0}”", format), {
    outside: "use --as '{0}'",
    agent: "ask the user for a decoding rule with {0}",
  });

export const INCREASE_TIMEOUT = advise(text("increase the clusterObserver.timeout setting"), {
  outside: "increase --timeout",
  agent: "ask the user to increase the clusterObserver.timeout setting",
});

export const SEE_CURRENT_STATE = advise(text("Refresh to see the current state."), {
  outside: "List again to see the current state.",
});

export const ONLY_KEYS = advise(text("Only keys can be opened."), {
  outside: "Only keys can be read. Use list or search to find them.",
});

export const CORRECT_LOGIN = advise(
  text("Correct the user in the profile, or re-enter the password with “Edit Profile”."),
  {
    outside: "Check the user and the password of the connection.",
    agent: "Ask the user to check the login of this connection.",
  },
);

const SET_PASSWORD = `set “password” to \${env:NAME} in the profile, or use “passwordCommand”`;
const SET_VARIABLE = "set the variable CLUSTER_OBSERVER_PASSWORD";

export const SET_LOGIN = advise(
  text("Set your username in the field “{0}”, and enter the password with “Edit Profile”.", "user"),
  {
    outside: `Set your username in the field “{0}”, and ${SET_PASSWORD}.`,
    connectionString: `Put your username in the connection string, and ${SET_VARIABLE}.`,
    agent: "Set your username in the field “{0}”, and ask the user to give this connection its password.",
  },
);

const NO_LOGIN = "must not contain a username or password, because others can read it: use the field “user”";

export const LOGIN_IN_URL = advise(
  text(
    "must not contain a username or password, because others can read it: use the field “user”; you will be prompted for the password, which is kept in secret storage",
  ),
  {
    outside: `${NO_LOGIN}, and ${SET_PASSWORD}`,
    connectionString: `${NO_LOGIN}, and ${SET_VARIABLE}`,
  },
);

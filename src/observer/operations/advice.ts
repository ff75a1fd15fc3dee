// Failures and gaps are written for the editor, and name its commands and settings. This file rewords that advice for
// readers who have no window. It works on finished English text, since a gap may have passed through a cursor.

import { Failure } from "../../core/failure";
import { english, render, type Text, verbatim } from "../../core/text";

/** "connectionString" is the command line without a profile. */
export type Audience = "commandLine" | "connectionString" | "agent";

/** What the editor's text says, and its replacement: one for both audiences, or for the command line and for an agent. */
type Rewording = readonly [phrase: string | RegExp, commandLine: string, agent?: string];

const VARIABLE = `\${env:NAME}`;
const secretAdvice = (field: string): string => `“${field}” to ${VARIABLE} in the profile`;
const PASSWORD = `${secretAdvice("password")}, or use “passwordCommand”`;
const RULE = "rule in the setting clusterObserver.decode";

const REWORDINGS: readonly Rewording[] = [
  // logins
  [
    "Correct the user in the profile, or re-enter the password with “Edit Profile”.",
    "Check the user and the password of the connection.",
    "Ask the user to check the login of this connection.",
  ],
  [
    "Correct “sasl” and “user” in the profile, or re-enter the secret with “Edit Profile”.",
    "Check “sasl”, “user” and the secret of the connection.",
    "Ask the user to check “sasl”, “user” and the secret of this connection.",
  ],
  [
    /Enter it with “Edit Profile”\.(?= If the server has ACL)/g,
    `Set ${PASSWORD}.`,
    "Ask the user to give this connection its password.",
  ],
  [
    /Enter it with “Edit Profile”\.|Enter it with “Set Password…” on the connection\./g,
    `Set its field to ${VARIABLE} in the profile.`,
    "Ask the user to give this connection its secret.",
  ],
  ["enter the password with “Edit Profile”", `set ${PASSWORD}`, "ask the user to give this connection its password"],
  ["Enter a new one with “Edit Profile”", "Put a new one in the variable of “token”", "Ask the user for a new one"],
  ["“Set Password…” on the connection", "the password"],
  ["enter the proxy password again with “Set Password…”", "the proxy password"],
  [
    "Enter the proxy password with “Set Password…”.",
    `Set ${secretAdvice("proxyPassword")}.`,
    "Ask the user to give this connection its proxy password.",
  ],
  [
    /enter it (with “Set Password…”|when asked or with “Edit Profile”)/g,
    `write ${VARIABLE} in the field of the secret, to read it from a variable`,
  ],
  ["; you will be prompted for the password, which is kept in secret storage", `, and set ${PASSWORD}`],
  ["Enter a fresh delegation token", "Set a fresh delegation token", "Ask the user to set a fresh delegation token"],

  // settings and options
  [
    "increase the clusterObserver.timeout setting",
    "increase --timeout",
    "ask the user to increase the clusterObserver.timeout setting",
  ],
  [/Set “allowTrace” to (count them|search them|compare values)\./g, "Use --allow-trace to $1.", "$&"],
  [
    "Add it with “Add Profile”, or check the address.",
    "Check the address, and the file that --profiles names.",
    "Call “list” without an address to get the connections.",
  ],
  [
    "Answer the prompt, or refresh to be asked again.",
    "Copy the profile to the file that --profiles names.",
    "Ask the user to answer the prompt in the editor, then try again.",
  ],
  [/where (the|this) extension runs/g, "where Cluster Observer runs"],
  [" and restart VS Code", ""],
  ["This editor's Kerberos module is missing or cannot be loaded.", "Kerberos needs a module of the editor."],
  [
    "Use an official build of VS Code, and on Linux install the krb5 libraries.",
    "Use another kind of login here.",
    "Ask the user to open this profile in an official build of VS Code, with the krb5 libraries on Linux.",
  ],
  ["Update your editor", "Update Node.js"],

  [/the option “(entries|values)”/g, "--$1", "$1: true"],

  // decoding
  [/read it as “(csv\(.*?\))”/g, "use --as '$1'", "ask the user for a decoding rule with $1"],
  ["Choose its format with “Decode As…”.", "Choose its format with --as.", `A ${RULE} can name its format.`],
  [
    "Choose the file's encoding.",
    "Choose the file's encoding, as in --as 'gb18030 > csv'.",
    `A ${RULE} can name the file's encoding.`,
  ],

  // commands of the editor
  ["Use “Test Connection” to find the cause.", "Check the address and the login of the connection."],
  ["Use “Test Connection” to be asked again.", "Check the login of the connection, then try again."],
  [/To try again, run “Test Connection” or refresh the view\.|Use “Refresh Now” to reconnect\./g, "Try again."],
  [/use “Consumer Lag” on its row/g, "give the address of the stream"],
  [/([Oo])pen keys by name with “Go to Key…”/g, "$1pen a key by its full address"],
  ["“Go to Key…” opens a key by its name.", "A key can still be read by its full address."],
  ["use “Go to Key…”", "read a key by its full address"],
  [
    /expand (a|the) partition to see older records/g,
    "use search --values to get older records.",
    "use search with values: true to get older records.",
  ],
  ["Only keys can be opened.", "Only keys can be read. Use list or search to find them."],
  [" Use “Peek Messages…” in a profile that allows editing.", ""],
  ["Turn on Live in this channel's own panel to subscribe.", "Only the editor can subscribe to a channel."],
  [" Use “Import Connections…” for it.", " Put its values in a profile."],
  ["import hdfs-site.xml with “Import Connections…”", "list its NameNodes in a profile"],

  // refreshing
  [" The scan continues with each refresh.", ""],
  ["Large clusters are read over several refreshes.", "Large clusters are read over several samples."],
  [/Refresh to (connect|try|scan) again/g, "Try again"],
  [/Refresh, and open it again|Open it again(?=;)/g, "Try again"],
  [/Refresh to see the current (\w+)\./g, "List again to see the current $1."],
  ["Refresh the list, or check the name.", "Check the name."],
  ["Refresh the list: it", "It"],
  ["Refresh the list: a", "A"],
  [/Refresh the (list|group)\./g, "Try again."],
  ["It may have been deleted. Refresh the view.", "Check the address: list and search give the exact ones."],
  ["Refresh the view.", "Check the address."],
];

/** Applied after the others: a connection string has no fields. */
const WITHOUT_PROFILE: readonly Rewording[] = [
  [" To allow it for good, set the connection's field “allowTrace” to true.", ""],
  [/ in the field “(url|brokers|servers)”/g, " in the connection string"],
  [new RegExp(`([Ss])et ${PASSWORD.replace(/[${}]/g, "\\$&")}`, "g"), "$1et the variable CLUSTER_OBSERVER_PASSWORD"],
  ["also set the field “user”", "also put the user in the connection string"],
  ["Set your username in the field “user”", "Put your username in the connection string"],
  ["the username in the field “user” of the connection", "the username in the connection string"],
];

export function rewordAdvice(sentence: string, audience: Audience): string {
  return (audience === "connectionString" ? [...REWORDINGS, ...WITHOUT_PROFILE] : REWORDINGS).reduce(
    (reworded, [phrase, commandLine, agent = commandLine]) =>
      reworded.replaceAll(phrase, audience === "agent" ? agent : commandLine),
    sentence,
  );
}

export function rewordFailure(failure: Failure, audience: Audience): Failure {
  const reword = (part: Text) => verbatim(rewordAdvice(render(part, english()), audience));
  const { code, what, why, fix, unconfirmed, outage, field, cause } = failure;
  const parts = { what: reword(what), why: why && reword(why), fix: fix && reword(fix) };
  return new Failure({ code, unconfirmed, outage, field, cause, ...parts });
}

/** The members of results that explain something, or that contain such members. Data is never among them. */
const EXPLANATIONS: ReadonlySet<string> = new Set(
  "why hint problem fix summary text evidence coverage gaps missing findings warnings unchecked searched groups partitions verdict locks".split(
    " ",
  ),
);

export function rewordResult<Result>(result: Result, audience: Audience): Result {
  const reword = (value: unknown): unknown => {
    if (typeof value === "string") return rewordAdvice(value, audience);
    if (Array.isArray(value)) return value.map(reword);
    if (typeof value !== "object" || value === null) return value;
    const members = Object.entries(value);
    return Object.fromEntries(
      members.map(([name, member]) => [name, EXPLANATIONS.has(name) ? reword(member) : member]),
    );
  };
  return reword(result) as Result;
}

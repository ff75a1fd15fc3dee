import { Failure, type FailureCode } from "../../../core/failure";
import { type Argument, advise, type Text, text, verbatim } from "../../../core/text";
import { SEE_CURRENT_STATE } from "../../../core/wording/advice";

type Explain = (path: string, server: Argument) => readonly [code: FailureCode, what: Text, fix?: Text];

/** The errors of the protocol, by their numbers. */
const REFUSALS: Readonly<Record<number, readonly [name: string, explain: Explain]>> = {
  [-6]: ["UNIMPLEMENTED", (_, server) => ["unsupported", text("{0} does not support this request.", server)]],
  [-8]: ["BADARGUMENTS", (path) => ["invalid", text("ZooKeeper does not accept the path {0}.", path)]],
  [-101]: ["NONODE", (path) => ["notFound", text("The znode {0} does not exist.", path), SEE_CURRENT_STATE]],
  [-102]: [
    "NOAUTH",
    (path) => [
      "denied",
      text("The ACL of {0} does not allow this.", path),
      path === "/"
        ? text(
            "Use the field “{0}” to log in as a user with access, or “{1}” to start at a znode that you may read.",
            "user",
            "chroot",
          )
        : text("Use the field “{0}” to log in as a user with access.", "user"),
    ],
  ],
  [-103]: [
    "BADVERSION",
    (path) => [
      "changed",
      text("{0} has changed in the meantime.", path),
      text("Refresh, review the change, and try again."),
    ],
  ],
  [-108]: ["NOCHILDRENFOREPHEMERALS", (path) => ["invalid", text("{0} is ephemeral and cannot have children.", path)]],
  [-110]: ["NODEEXISTS", (path) => ["changed", text("{0} already exists.", path)]],
  [-111]: ["NOTEMPTY", (path) => ["changed", text("{0} still has children.", path)]],
  [-112]: ["SESSIONEXPIRED", (_, server) => ["closed", text("{0} has ended the session.", server)]],
  [-115]: [
    "AUTHFAILED",
    (_, server) => [
      "authentication",
      text("{0} rejected the login.", server),
      advise(text("Check the user, “Set Password…” on the connection, and the field “{0}”.", "sasl"), {
        outside: "Check the user, the password, and the field “{0}”.",
      }),
    ],
  ],
  [-119]: [
    "NOTREADONLY",
    (_, server) => ["unavailable", text("{0} has no quorum, so nothing can be changed.", server)],
  ],
  [-124]: [
    "SESSIONCLOSEDREQUIRESASLAUTH",
    (_, server) => [
      "authentication",
      text("{0} requires a login.", server),
      text("Set the user in the profile, and try “{0}” in the field “{1}”.", "digest-md5", "sasl"),
    ],
  ],
  [-125]: ["QUOTAEXCEEDED", (path) => ["denied", text("The quota that applies to {0} would be exceeded.", path)]],
  [-127]: ["THROTTLEDOP", (_, server) => ["unavailable", text("{0} is overloaded and refuses requests.", server)]],
};

/** Explains an error that a server returned for a request. */
export function refusal(number: number, path: string, server: Argument): Failure {
  const [name = `${number}`, explain] = REFUSALS[number] ?? [];
  const [code, what, fix] = explain?.(path, server) ?? ["unknown", text("{0} refused a request.", server)];
  return new Failure({ code, what, why: verbatim(name), fix });
}

export const RESTORE_QUORUM = text(
  "Start a majority of the voting servers, and check that they can reach each other's quorum and election ports.",
);

export const noQuorum = (server: Argument): Failure =>
  new Failure({
    code: "unavailable",
    outage: true,
    what: text("{0} has no quorum or is still starting, so it opens no sessions.", server),
    fix: RESTORE_QUORUM,
  });

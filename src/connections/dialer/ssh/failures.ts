import { errorMessage, Failure, type FailureCode, isFailure } from "../../../core/failure";
import { joinWords } from "../../../core/input/shell-words";
import { advise, joinSentences, type Text, text } from "../../../core/text";
import { errorCode, serverWords, withLocalNetworkAdvice } from "../../../systems/kit/network-failure";
import { expandHome } from "../../expand-home";
import { classifyNetworkError, retryAdvice } from "../route-failures";
import type { SshTarget } from "./command";

export const sshName = ({ destination }: SshTarget): Text => text("the SSH host {0}", destination);

const failure = (code: FailureCode, what: Text, output: string | undefined, fix: Text, field = "ssh") =>
  new Failure({ code, what, why: output ? serverWords(output) : undefined, fix, field });

const tryInTerminal = ({ destination, config }: SshTarget): Text =>
  text(
    "Check that “{0}” works in a terminal.",
    `ssh ${joinWords([...(config ? ["-F", expandHome(config)] : []), destination])}`,
  );

/** ssh ended before the tunnel was ready. */
export function exited(target: SshTarget, output: string): Failure {
  const name = sshName(target);
  const fix = tryInTerminal(target);
  if (/Host key verification failed/.test(output))
    return failure(
      "authentication",
      text("A host key on the way to {0} is not trusted.", name),
      output,
      joinSentences(fix, retryAdvice()),
    );
  if (/Permission denied( \(|,)|authentication failures/i.test(output))
    return failure("authentication", text("The login to {0} failed.", name), output, joinSentences(fix, retryAdvice()));
  const advice = /No route to host/i.test(output) ? withLocalNetworkAdvice(fix) : fix;
  return failure(classifyNetworkError(output), text("Could not connect to {0}.", name), output, advice);
}

/** Preparing or running ssh threw an error. */
export function notStarted(target: SshTarget, error: unknown): Failure {
  if (isFailure(error)) return error;
  const what = text("Could not connect to {0}.", sshName(target));
  if (errorCode(error) === "ENOENT" && errorMessage(error).startsWith("spawn ssh"))
    return failure(
      "unsupported",
      what,
      undefined,
      advise(
        text("The program ssh was not found. Install the OpenSSH client, add it to the PATH and restart VS Code."),
        { outside: "The program ssh was not found. Install the OpenSSH client, add it to the PATH." },
      ),
    );
  const output = error instanceof Error && "stderr" in error ? String(error.stderr) : errorMessage(error);
  return failure("invalid", what, output, tryInTerminal(target), target.config ? "sshConfig" : "ssh");
}

export const loginTimedOut = (target: SshTarget, output: string): Failure =>
  failure("timeout", text("Could not connect to {0} in time.", sshName(target)), output, tryInTerminal(target));

/** Not "cancelled", which views do not show. */
export const loginCanceled = (target: SshTarget): Failure =>
  failure("authentication", text("The login to {0} was canceled.", sshName(target)), undefined, retryAdvice());

export const promptUnavailable = (target: SshTarget): Failure =>
  failure(
    "authentication",
    text(
      "The login to {0} needs a password, a code or a confirmation, which only the editor can ask for.",
      sshName(target),
    ),
    undefined,
    text("Log in once with ssh to store the host key, and add your key to an SSH agent."),
  );

export const hostKeyChanged = (target: SshTarget, hop: string, key: string): Failure =>
  failure(
    "authentication",
    text("A host key on the way to {0} has changed or was revoked.", sshName(target)),
    `${hop} ${key}`,
    text(
      "Someone may be intercepting the connection. If the administrator confirms this key, remove the old one with ssh-keygen -R.",
    ),
  );

export const tunnelLost = (target: SshTarget, output?: string): Failure =>
  failure("closed", text("The connection to {0} was lost.", sshName(target)), output, retryAdvice());

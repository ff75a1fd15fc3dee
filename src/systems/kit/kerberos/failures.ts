import { errorMessage, Failure, type FailureParts } from "../../../core/failure";
import { advise, type Text, text } from "../../../core/text";
import { serverWords } from "../network-failure";

// The module reports no error codes, so these patterns match the messages of MIT Kerberos, Heimdal and Windows.
const CLOCK_SKEW = /clock skew|clocks .* skewed|not yet valid|time (and\/or date )?difference/i;
const EXPIRED = /(ticket|credentials?|context) (has |have )?expired/i;
const UNKNOWN_SERVICE = /server .*(not found in kerberos database|unknown)|target is unknown/i;
const NO_KDC =
  /(contact|reach|find) (any )?KDC|address for KDC|no authority could be contacted|contact a domain controller/i;
const NO_TICKET = /no (kerberos )?credentials|credentials? cache|matching credential not found/i;

/** The uninformative prefix of most messages of MIT Kerberos. */
const BOILERPLATE = /^Unspecified GSS failure\.\s+Minor code may provide more information:\s*/;

/** The advice for each case with MIT Kerberos or Heimdal. */
const UNIX_ADVICE = {
  noTicket: text("Run kinit on the machine where Cluster Observer runs, then try again."),
  unknownService: text(
    "Use the server's full host name, not an IP address or alias. Check the service name, and domain_realm in krb5.conf.",
  ),
  noKdc: text("Check your VPN and the KDC in krb5.conf. The KDC is contacted directly, not through “ssh” or “proxy”."),
  clockSkew: text("Synchronize the clock, then run kinit again."),
  rejected: text("Run kinit again. Check this machine's clock, and the principal that the server runs as."),
  other: (principal: string): Text => text("Run kinit, then check that “kvno {0}” gets a ticket.", principal),
};

/** On Windows the module uses the tickets of the logon session (SSPI), and neither kinit's cache nor krb5.conf. */
const WINDOWS_ADVICE: typeof UNIX_ADVICE = {
  noTicket: text(
    "Sign in to Windows with a domain account, or lock and unlock it while on the company network. Tickets from kinit are not used on Windows.",
  ),
  unknownService: text(
    "Use the server's full host name, not an IP address or alias. Check the service name, and that your Windows domain knows the service or trusts its realm.",
  ),
  noKdc: text("Check your VPN. The domain controller is contacted directly, not through “ssh” or “proxy”."),
  clockSkew: text("Synchronize the clock, then try again."),
  rejected: text("Run “klist purge”. Check this machine's clock, and the principal that the server runs as."),
  other: (principal) =>
    text("Sign in to Windows with a domain account, then check that “klist get {0}” gets a ticket.", principal),
};

const getAdvice = (): typeof UNIX_ADVICE => (process.platform === "win32" ? WINDOWS_ADVICE : UNIX_ADVICE);

/** Explains an error of the system's Kerberos library. */
export function loginFailure(error: unknown, principal: string): Failure {
  const message = errorMessage(error).replace(BOILERPLATE, "");
  if (CLOCK_SKEW.test(message)) return clockSkew(serverWords(message));
  return new Failure({ code: "authentication", ...explain(message, principal), why: serverWords(message) });
}

function explain(message: string, principal: string): Partial<FailureParts> & Pick<FailureParts, "what"> {
  if (EXPIRED.test(message))
    return { login: "renewable", what: text("Your Kerberos ticket has expired."), fix: getAdvice().noTicket };
  if (UNKNOWN_SERVICE.test(message))
    return {
      what: text("Kerberos does not know the service {0}.", principal),
      fix: getAdvice().unknownService,
    };
  if (NO_KDC.test(message)) return kdcUnreachable(principal);
  if (NO_TICKET.test(message))
    return { login: "renewable", what: text("You have no Kerberos ticket."), fix: getAdvice().noTicket };
  return {
    what: text("The Kerberos login to {0} failed.", principal),
    fix: getAdvice().other(principal),
  };
}

/**
 * The failure for a rejected ticket. Its advice is general, because servers give the exact reason only in their logs.
 */
export const ticketRejected = (server: Text, principal: string, why?: Text): Failure =>
  new Failure({
    code: "authentication",
    what: text("{0} rejected your Kerberos ticket for {1}.", server, principal),
    why,
    fix: rejectedTicketFix(),
  });

export const rejectedTicketFix = (): Text => getAdvice().rejected;

export const clockSkew = (why?: Text): Failure =>
  new Failure({
    code: "authentication",
    what: text("This machine's clock differs too much from the cluster's for Kerberos."),
    why,
    fix: getAdvice().clockSkew,
  });

/**
 * The failure for a KDC that does not respond. Its code is not "unreachable", which would blame the server and leave
 * the outcome of an edit unknown.
 */
export const kdcUnreachable = (principal: string): FailureParts => ({
  code: "unavailable",
  what: text("The Kerberos KDC did not respond to the request for a ticket for {0}.", principal),
  fix: getAdvice().noKdc,
});

export const moduleMissing = (error: unknown, alternative: Text): Failure =>
  new Failure({
    code: "unsupported",
    what: advise(text("This editor's Kerberos module is missing or cannot be loaded."), {
      outside: "Kerberos needs a module of the editor.",
    }),
    why: serverWords(errorMessage(error).split("\n", 1)[0] ?? ""),
    fix: advise(text("Use an official build of VS Code, and on Linux install the krb5 libraries. {0}", alternative), {
      outside: "Use another kind of login here. {0}",
      agent: "Ask the user to open this profile in an official build of VS Code, with the krb5 libraries on Linux. {0}",
    }),
  });

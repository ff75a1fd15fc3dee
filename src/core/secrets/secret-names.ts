// The names that mark a secret in every profile: those of fields, and the label of a private key.

/** The start of a private key in PEM, as the source of a regular expression. */
export const PRIVATE_KEY_START = "-----BEGIN [A-Z ]{0,30}PRIVATE KEY";

/** Words that name a secret even as the end of a longer word: `dbpassword`, `csrftoken`. */
const SECRET_ENDING =
  /(?:pass(?:word|wd|phrase|code)s?|secrets?|tokens?|credentials?|authori[sz]ation|cookies?|(?:api|access|private|secret|signing|encryption|master|account|auth)keys?)$/;
/** Words that name a secret only as a whole, since they also end harmless ones: `bypass`. */
const SECRET_WORDS: ReadonlySet<string> = new Set(["pwd", "jwt", "otp", "totp", "bearer", "requirepass", "masterauth"]);
/** Words that name a secret only at the end of a name: `db_pass`, but not `pass_rate`. */
const SECRET_LAST_WORDS: ReadonlySet<string> = new Set(["pass", "pw"]);
/** Words that follow a secret's name without a separator: `passwordhash`. */
const SECRET_BEGINNING = /^(?:passw(?:or)?d(?!less)|(?:secret|token)(?:hash|value|string))/;

/** Last words that make a name a fact about a secret: `token_type`, `passwordChangedAt`. */
const FACT_WORDS: ReadonlySet<string> = new Set(
  `at on time date timestamp ttl age expiry expires expired expiration in ms seconds count used usage limit remaining
  total length size type kind name policy enabled required valid status endpoint`.split(/\s+/),
);
/** Words before "tokens" that make it an amount: `max_tokens`. */
const AMOUNT_WORDS: ReadonlySet<string> = new Set(
  "max min num total input output prompt completion cached reasoning used remaining available".split(" "),
);

/** `accessToken`, `ACCESS_TOKEN` and `access-token2` all have the words "access" and "token"; `OTPCode` has "otp". */
const splitWords = (name: string): readonly string[] =>
  name
    .replace(/(\p{Ll})(\p{Lu})/gu, "$1 $2")
    .replace(/(\p{Lu})(\p{Lu}\p{Ll}{2})/gu, "$1 $2")
    .toLowerCase()
    .match(/\p{L}+/gu) ?? [];

export function isSecretName(name: string): boolean {
  const words = splitWords(name);
  const last = words.at(-1) ?? "";
  if (FACT_WORDS.has(last) || (last === "tokens" && AMOUNT_WORDS.has(words.at(-2) ?? ""))) return false;
  if (SECRET_LAST_WORDS.has(last) || SECRET_ENDING.test(words.join(""))) return true;
  return words.some(
    (word, at) =>
      SECRET_WORDS.has(word) || SECRET_BEGINNING.test(word) || SECRET_ENDING.test((words[at - 1] ?? "") + word),
  );
}

/** The ID of a login, and the number and code of a card. In a connector's settings, `sid` is a database. */
const PERSONAL_SECRET =
  /(?:^| )(?:sid|j?sess(?:ion)? ?id|phpsessid|[cx]srf|cv[vc]|(?:card|cc) ?(?:number|num|no)|card ?(?:security|verification) ?code)$/;

const KEY_USES =
  "app|application|hmac|aes|cipher|crypto|decryption|shared|licen[cs]e|ssh|deploy|webhook|recovery|unseal";
const CODE_USES = "recovery|backup|scratch|verification|reset|login|mfa|onetime";
/** Further keys, and the codes and phrases that log a user in. */
const KEY_OR_CODE = new RegExp(
  `(?:^| )(?:(?:${KEY_USES}) ?keys?|(?:${CODE_USES}|one time) ?codes?|(?:seed|recovery) ?phrase|mnemonic)$`,
);
/** Phrases in which a secret's name means something else. Any other may be a secret: `secret_answer`, `cookie_jar`. */
const HARMLESS_PHRASE =
  /\b(?:secret santa|cookies? (?:consent|banner|notice)|(?:authori[sz]ation|token) (?:amount|currency|fee|price)$)/g;

/** Like `isSecretName`, for the fields of stored data. */
export function isSecretField(name: string): boolean {
  const words = splitWords(name).join(" ");
  const rest = words.replace(HARMLESS_PHRASE, "");
  return isSecretName(rest === words ? name : rest) || PERSONAL_SECRET.test(words) || KEY_OR_CODE.test(words);
}

/** Whether a secret's name may also be that of a product, so that a small number in it is a count: `cookie-jar`. */
export function mayNameProduct(name: string): boolean {
  const words = splitWords(name).join(" ");
  const rest = words.replace(/\bcookies? /, "");
  return rest !== words && !isSecretField(rest) && !/\b(?:value|val|id|code|pin|key|data)s?\b/.test(rest);
}

/** What the links and codes in e-mails that log their reader in are for, as the source of a regular expression. */
export const LINK_PURPOSES =
  "magic|(?<!p)reset|verify|verifications?|confirm(?:ations?)?|invit(?:es?|ations?)|activat(?:e|ions?)";

const SESSION_WORD = /(?<!pos|ob|as)sess(?:ions?)?(?:ids?|keys?)?$|^sids$/;
const LINK_WORD = new RegExp(`^(?:${LINK_PURPOSES})(?:links?)?$`);

/** Whether a name is that of the ID of something other than a login: `cartId`. */
export const namesOtherId = (name: string): boolean => /^[A-Za-z_]{1,30}(?:[a-z](?:Id|ID|Uuid)|_id|_uuid)$/.test(name);

/** Whether the random IDs below a name are logins: `user_sessions`, `magic-link`. */
export const namesLogins = (name: string): boolean =>
  splitWords(name).some((word) => SESSION_WORD.test(word) || (LINK_WORD.test(word) && !namesOtherId(name)));

/**
 * Occurs in the lower-case letters of each name that `isSecretField` or `namesLogins` accepts, as the source of a
 * regular expression.
 */
export const SECRET_STEM = [
  "pass|pw|secret|token|credential|authori|cookie|jwt|otp|bearer|masterauth|sid|sess|[cx]srf|cv[vc]|card|ccn",
  `(?:api|access|private|signing|encryption|master|account|auth|${KEY_USES})key|(?:${CODE_USES})code|phrase|mnemonic`,
  "magic|reset|verif|confirm|invit|activat",
].join("|");

/** Fields that hold the ID of a login if their value looks random, and otherwise something harmless: `refresh: "30s"`. */
export const mayNameLogin = (name: string): boolean => /^(?:refresh|sess|session|session_?key)$/i.test(name);

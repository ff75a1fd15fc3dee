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

/** Like `isSecretName`, for the fields of stored data. */
export const isSecretField = (name: string): boolean =>
  isSecretName(name) || PERSONAL_SECRET.test(splitWords(name).join(" "));

/** Occurs in the lower-case letters of each name that `isSecretField` accepts, as the source of a regular expression. */
export const SECRET_STEM =
  "pass|pw|secret|token|credential|authori|cookie|(?:api|access|private|signing|encryption|master|account|auth)key|jwt|otp|bearer|masterauth|sid|sess|[cx]srf|cv[vc]|card|ccn";

/** Fields that hold the ID of a login if their value looks random, and otherwise something harmless: `refresh: "30s"`. */
export const mayNameLogin = (name: string): boolean => /^(?:refresh|sess|session|session_?key)$/i.test(name);

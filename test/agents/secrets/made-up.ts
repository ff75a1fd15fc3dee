// Made-up secrets and ordinary values. They are drawn at run time, so that no file looks as if it had a credential.
import type { Random } from "../../support/random";

const DIGITS = "0123456789";
const HEX = `${DIGITS}abcdef`;
const LOWER = "abcdefghijklmnopqrstuvwxyz";
const UPPER = LOWER.toUpperCase();
const ALPHANUMERIC = LOWER + UPPER + DIGITS;
const URL_SAFE = `${ALPHANUMERIC}-_`;

export interface Secret {
  readonly kind: string;
  /** What is stored. */
  readonly text: string;
  /** The part of it that no answer may have. */
  readonly core: string;
}

export class MadeUp {
  constructor(private readonly random: Random) {}

  draw(length: number, alphabet = ALPHANUMERIC): string {
    return Array.from({ length }, () => alphabet.charAt(this.random.below(alphabet.length))).join("");
  }

  uuid(): string {
    return [8, 4, 4, 4, 12].map((length) => this.draw(length, HEX)).join("-");
  }

  /** A number with the check digit of ISO/IEC 7812, or with a wrong one. */
  card(prefix = "4", length = 16, error = 0): string {
    const body = prefix + this.draw(length - prefix.length - 1, DIGITS);
    const sum = [...body].reverse().reduce((total, digit, at) => {
      const weighted = Number(digit) * (at % 2 ? 1 : 2);
      return total + Math.floor(weighted / 10) + (weighted % 10);
    }, 0);
    return body + ((1_000 - sum + error) % 10);
  }

  jwt(claims: object = { sub: this.draw(12) }): string {
    const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");
    return [encode({ alg: "HS256" }), encode(claims), this.draw(43, URL_SAFE)].join(".");
  }

  /** One new secret of each kind that its form gives away. */
  listSecrets(): readonly Secret[] {
    const around = (kind: string, before: string, core: string, after = "") => ({
      kind,
      text: before + core + after,
      core,
    });
    const jwt = this.jwt();
    const spaced = this.card("51").replace(/\d{4}(?=\d)/g, "$& ");
    return [
      around("GitHub", "ghp_", this.draw(36)),
      around("GitHub, fine-grained", "github_pat_", `${this.draw(22)}_${this.draw(59)}`),
      around("GitLab", "glpat-", this.draw(20, URL_SAFE)),
      around("AWS", "AKIA", this.draw(16, `${UPPER}234567`)),
      around("Stripe", "sk_live_", this.draw(24)),
      around("Stripe webhook", "whsec_", this.draw(32)),
      around("OpenAI", "sk-proj-", this.draw(120, URL_SAFE)),
      around("Anthropic", "sk-ant-api03-", this.draw(93, URL_SAFE), "AA"),
      around("Slack", `xoxb-${this.draw(12, DIGITS)}-${this.draw(12, DIGITS)}-`, this.draw(24)),
      around("Slack webhook", `https://hooks.slack.com/services/T${this.draw(8, UPPER)}/B0123456/`, this.draw(24)),
      around("Google", "AIza", this.draw(35, URL_SAFE)),
      around("npm", "npm_", this.draw(36)),
      around("SendGrid", `SG.${this.draw(22)}.`, this.draw(43)),
      around("Vault", "hvs.", this.draw(95, URL_SAFE)),
      { kind: "JWT", text: jwt, core: jwt.slice(-43) },
      around("bcrypt", "$2b$12$", this.draw(53, `${ALPHANUMERIC}./`)),
      around("Argon2", `$argon2id$v=19$m=65536,t=3,p=4$${this.draw(22)}$`, this.draw(43, `${ALPHANUMERIC}+/`)),
      around("SHA-crypt", `$6$${this.draw(16)}$`, this.draw(86, `${ALPHANUMERIC}./`)),
      around("Django hash", `pbkdf2_sha256$600000$${this.draw(22)}$`, this.draw(43), "="),
      around("S3 link", "https://files.example.com/a.pdf?X-Amz-Expires=60&X-Amz-Signature=", this.draw(64, HEX)),
      around("Azure link", "https://files.example.com/a.pdf?sv=2024-05-04&sig=", this.draw(43), "%3D"),
      around("reset link", "https://shop.example.com/reset-password/", this.draw(40, HEX)),
      around("URL password", "postgres://app:", this.draw(18), "@db/shop"),
      around("Redis setting", "requirepass ", this.draw(18)),
      around("Express login", "sess:", this.draw(32, URL_SAFE)),
      around("Spring login", "spring:session:sessions:", this.uuid()),
      around("refresh token", "refresh_token:", this.draw(36)),
      around("Java login", "JSESSIONID=", this.draw(32, HEX).toUpperCase()),
      around("Visa", "", this.card()),
      around("American Express", "", this.card("37", 15)),
      around("Mastercard, spaced", "", spaced),
    ];
  }

  /** One new value of each kind that an agent needs to see. */
  listOrdinary(): readonly (readonly [kind: string, text: string])[] {
    const digits = (length: number) => this.draw(length, DIGITS);
    return Object.entries({
      UUID: this.uuid(),
      ULID: `01H${this.draw(23, `${DIGITS}ABCDEFGHJKMNPQRSTVWXYZ`)}`,
      ObjectId: this.draw(24, HEX),
      "Nano ID": this.draw(21, URL_SAFE),
      "Stripe customer": `cus_${this.draw(14)}`,
      "Stripe payment": `pi_${this.draw(24)}`,
      "Snowflake ID": `1${digits(18)}`,
      "64-bit ID": `${1 + this.random.below(8)}${digits(18)}`,
      milliseconds: `17${digits(11)}`,
      microseconds: `17${digits(14)}`,
      "wrong check digit": this.card("4", 16, 1),
      fraction: `0.${this.card()}`,
      EAN: `40${digits(11)}`,
      phone: `+49 30 ${digits(8)}`,
      MD5: this.draw(32, HEX),
      commit: this.draw(40, HEX),
      "image digest": `sha256:${this.draw(64, HEX)}`,
      traceparent: `00-${this.draw(32, HEX)}-${this.draw(16, HEX)}-01`,
      link: `https://shop.example.com/orders/${this.uuid()}?page=2&sort=date`,
      "link to a commit": `https://git.example.com/shop/api/commit/${this.draw(40, HEX)}`,
      "link to a manual": `https://docs.example.com/session/configuring-idle-timeouts-${digits(2)}`,
      pod: `billing-${this.draw(9, HEX)}-${this.draw(5, LOWER)}`,
      "pod of a token service": `token-service-${this.draw(9, HEX)}-${this.draw(5, LOWER + DIGITS)}`,
      "part file": `/data/sessions/part-00000-${this.uuid()}-c000.parquet`,
      holder: `billing-${digits(1)}:pid${digits(4)}`,
      "user key": `user:${digits(4)}`,
      "order key": `order:${this.uuid()}`,
      slug: `sk-hynix-memory-module-ddr5-${digits(4)}`,
      class: `com.shop.session.SessionExpiredException${digits(1)}`,
      sentence: `The session of user ${digits(4)} ended after a password reset`,
      time: new Date(1_700_000_000_000 + this.random.below(1e9)).toISOString(),
      price: `$${digits(1)}.${digits(2)} or $1${digits(2)}`,
    });
  }
}

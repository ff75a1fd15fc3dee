import type { Server } from "../../../core/contract/server";
import type { Field, Values } from "../../../core/contract/system";
import type { Text } from "../../../core/text";
import { mapDestination } from "../../kit/connection/host-map";
import { PASSWORD_COMMAND_FIELD } from "../../kit/connection/login-fields";
import { checkTls, prefixedTlsFields, readTlsSettings } from "../../kit/connection/tls-fields";
import { type FieldProblem, fieldText, formatHostPort } from "../../kit/fields";
import { isWebAddress, parseWebAddress, urlCompleter, type WebAddress } from "../../kit/web-address";

interface ServiceWords extends Readonly<Record<"url" | "user" | "password", Pick<Field, "label" | "help">>> {
  /** The service as the subject of a sentence. */
  readonly role: Text;
  readonly passwordCommand: Text;
  /** The problem of a connection that has a user but no URL. */
  readonly missingUrl: Text;
}

/** The fields of an HTTP service beside the brokers, which has its own URL, login and TLS settings. */
export class HttpService {
  readonly names: Readonly<Record<"url" | "user" | "password", string>>;
  readonly fields: readonly Field[];
  private readonly example: string;

  /** @param prefix such as `registry.` */
  constructor(
    readonly prefix: string,
    usualPort: number,
    private readonly words: ServiceWords,
  ) {
    const names = { url: `${prefix}url`, user: `${prefix}user`, password: `${prefix}password` };
    const placeholder = `http://localhost:${usualPort}`;
    this.names = names;
    this.example = placeholder;
    this.fields = [
      { name: names.url, type: "text", ...words.url, placeholder, complete: urlCompleter(usualPort), advanced: true },
      { name: names.user, type: "text", ...words.user, advanced: true },
      { name: names.password, type: "secret", ...words.password, advanced: true },
      { ...PASSWORD_COMMAND_FIELD, name: `${names.password}Command`, label: words.passwordCommand },
      ...prefixedTlsFields(prefix, words.url.label),
    ];
  }

  /** Undefined if the connection does not have this service. */
  address(values: Values): WebAddress | undefined {
    const url = fieldText(values[this.names.url]);
    const address = url === undefined ? undefined : parseWebAddress(url, this.example);
    return address && isWebAddress(address) ? address : undefined;
  }

  check(values: Values): FieldProblem {
    const { url: field, user } = this.names;
    const url = fieldText(values[field]);
    const tlsProblem = (isOn: boolean) => checkTls(values, isOn, `"${field}": "https://…"`, this.prefix);
    if (url === undefined)
      return fieldText(values[user]) === undefined ? tlsProblem(false) : { field, why: this.words.missingUrl };
    const address = parseWebAddress(url, this.example);
    return isWebAddress(address) ? tlsProblem(address.protocol === "https:") : { field, why: address };
  }

  /** The service's secrets belong to its address and user alone. This text is a part of their stored keys. */
  secretEndpoint(values: Values): string {
    const address = this.address(values);
    const endpoint = address ? `${address.protocol}//${formatHostPort(address)}` : String(values[this.names.url] ?? "");
    return `${endpoint} ${fieldText(values[this.names.user]) ?? ""}`;
  }

  /** Where the service is dialed. */
  server({ protocol, host, port }: WebAddress, values: Values): Server {
    const { prefix } = this;
    const tls = protocol === "https:" ? { tls: readTlsSettings(values, prefix) } : {};
    const fields = { host: this.names.url, ca: `${prefix}ca`, serverName: `${prefix}serverName` };
    return mapDestination({ role: this.words.role, host, port, isHttp: true, ...tls, fields }, values);
  }

  /** For the connection test. */
  servers(values: Values): readonly Server[] {
    const address = this.address(values);
    return address ? [this.server(address, values)] : [];
  }
}

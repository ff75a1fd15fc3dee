import type { Field } from "../../../core/contract/system";
import { text } from "../../../core/text";

export const PASSWORD_COMMAND_FIELD: Field = {
  name: "passwordCommand",
  type: "list",
  label: text("Password command"),
  help: text("A program and its arguments that print the password. It runs at each login, without a shell."),
  userOnly: true,
  advanced: true,
};

export const TOKEN_COMMAND_FIELD: Field = {
  name: "tokenCommand",
  type: "list",
  label: text("Token command"),
  help: text("A program and its arguments that print the token. It runs at each login, without a shell."),
  userOnly: true,
  advanced: true,
};

export const LOGIN_FIELDS: readonly Field[] = [
  { name: "user", type: "text", label: text("User"), help: text("The username to log in with.") },
  {
    name: "password",
    type: "secret",
    label: text("Password"),
    help: text("The user's password. Leave it empty if none is needed."),
  },
  PASSWORD_COMMAND_FIELD,
];

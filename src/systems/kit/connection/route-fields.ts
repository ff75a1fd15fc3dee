import type { Field } from "../../../core/contract/system";
import { text } from "../../../core/text";

/** How the servers are reached. A profile can set these fields for all of its connections. */
export const ROUTE_FIELDS: readonly Field[] = [
  {
    name: "ssh",
    type: "text",
    label: text("SSH host"),
    help: text("Connects through this host: an alias from your SSH configuration, user@host, or ssh://user@host:port."),
    placeholder: "bastion",
    advanced: true,
  },
  {
    name: "sshConfig",
    type: "file",
    label: text("SSH configuration"),
    help: text("The file to use in place of ~/.ssh/config."),
    userOnly: true,
    advanced: true,
  },
  {
    name: "proxy",
    type: "text",
    label: text("Proxy"),
    help: text("Connects through this proxy: socks5://user@host:port or http://user@host:port. The user is optional."),
    placeholder: "socks5://localhost:1080",
    advanced: true,
  },
  {
    name: "proxyPassword",
    type: "secret",
    label: text("Proxy password"),
    help: text("The password of the user in the proxy URL."),
    advanced: true,
  },
];

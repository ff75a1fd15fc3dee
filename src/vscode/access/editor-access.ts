import type { RouteHost } from "../../connections/dialer/route";
import { editorProxy } from "./editor-proxy";
import { askSsh } from "./ssh-prompts";

/** The editor's part of routes. It is loaded with the first SSH question or HTTP socket. */
export const editorAccess = { askSsh, editorProxy } satisfies Partial<RouteHost>;

import type { RouteHost } from "../../connections/dialer/route";
import { editorProxy } from "./editor-proxy";
import { askSsh } from "./ssh-prompts";

/** The editor's part of routes. A bundle of its own, loaded with the first SSH question or HTTP socket. */
export const editorAccess = { askSsh, editorProxy } satisfies Partial<RouteHost>;

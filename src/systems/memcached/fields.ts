import type { ConnectionSchema } from "../../core/contract/system";
import { oneServer } from "../kit/connection/declare-servers";

export const server = oneServer("server", "Memcached", 11211);

export const connectionSchema: ConnectionSchema = server.declaration;

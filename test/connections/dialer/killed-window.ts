// Stands in for an extension host: opens a tunnel and is killed.
import { Dialer } from "../../../src/connections/dialer/dialer";

const values = { ssh: "twohops", sshConfig: process.argv[2] ?? "" };
const dialer = new Dialer(values, async () => undefined, { timeout: () => 60_000 }, new AbortController().signal);
void dialer.ready().then(() => process.kill(process.pid, "SIGKILL"));

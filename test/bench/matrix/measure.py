"""
Runs a command, and then prints what its whole process took, as the last line of stderr.
python measure.py <command> <argument>...

A process inherits the peak memory of its parent, so this small program is the parent of both sides.
It also gives them a pipe as a shell does, where Node would give them a socket.
"""
import json, os, sys, time

source, sink = os.pipe()
begin = time.perf_counter()
child = os.posix_spawnp(sys.argv[1], sys.argv[1:], os.environ, file_actions=[(os.POSIX_SPAWN_DUP2, sink, 1)])
os.close(sink)
output = open(source, "rb").read()
_, status, usage = os.wait4(child, 0)
print("\n" + json.dumps({
    "cpuMs": (usage.ru_utime + usage.ru_stime) * 1000,
    "ms": (time.perf_counter() - begin) * 1000,
    "peakMB": usage.ru_maxrss * (1 if sys.platform == "darwin" else 1024) / 1e6,
}), file=sys.stderr)
sys.stdout.buffer.write(output)
sys.exit(os.waitstatus_to_exitcode(status))

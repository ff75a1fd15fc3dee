"""
Runs a command, and then prints what its whole process took, as the last line of stderr.
python measure.py <command> <argument>...

A process inherits the peak memory of its parent, so this small program is the parent of both sides.
"""
import json, os, sys, time

begin = time.perf_counter()
_, status, usage = os.wait4(os.posix_spawnp(sys.argv[1], sys.argv[1:], os.environ), 0)
print("\n" + json.dumps({
    "cpuMs": (usage.ru_utime + usage.ru_stime) * 1000,
    "ms": (time.perf_counter() - begin) * 1000,
    "peakMB": usage.ru_maxrss * (1 if sys.platform == "darwin" else 1024) / 1e6,
}), file=sys.stderr)
sys.exit(os.waitstatus_to_exitcode(status))

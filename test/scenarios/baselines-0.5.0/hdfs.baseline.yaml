# What a run writes, without any value. Compare a run with it: cluster-observer changes --baseline FILE --check
version: 1
changes:
  hdfs/baselines/*/order-*.json:
    type: file
    written: 2
    fields:
      (size): positive number

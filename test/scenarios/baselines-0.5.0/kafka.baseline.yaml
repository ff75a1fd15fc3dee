# What a run writes, without any value. Compare a run with it: cluster-observer changes --baseline FILE --check
version: 1
changes:
  kafka/topics/baselines-orders:
    type: record
    written: 2
    fields:
      (header) erin.ray@example.com: text
      (key): text
      id: text
      roles.buyer: text
      roles.erin.ray@example.com: text
      roles.owner: text
      total: positive number

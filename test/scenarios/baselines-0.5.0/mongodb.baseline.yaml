# What a run writes, without any value. Compare a run with it: cluster-observer changes --baseline FILE --check
version: 1
changes:
  mongodb/baselines/orders:
    type: document
    written: 2
    fields:
      _id: ObjectId
      id: text
      roles.buyer: text
      roles.erin.ray@example.com: text
      roles.owner: text
      total: positive number

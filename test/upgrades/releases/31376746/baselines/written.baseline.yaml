# What a run writes, without any value. Compare a run with it: cluster-observer changes --baseline FILE --check
version: 1
changes:
  kafka/topics/upgrade-run:
    type: record
    written: 4
    consumed:
      upgrade-run: 4
    fields:
      (key): positive number
      coupon: text (in 2)
      id: positive number
      items[].sku: text
      total: positive number
  redis/0/customer:*:
    type: hash
    written: 4
    ttl: none
    fields:
      city: text
      orders: positive number
  redis/0/events:
    type: stream
    written: 1
    membersWritten: 4
    ttl: none
    fields:
      order: positive number
  redis/0/order:*:
    type: string
    written: 4
    ttl: 1h
    fields:
      coupon: text (in 2)
      id: positive number
      items[].sku: text
      total: positive number
  redis/0/session:*:
    type: string
    written: 4
    ttl: none
    fields:
      (value): text

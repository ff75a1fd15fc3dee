---
# What placing orders may write.
version: 1
ignore:
  - session:* # written by the login
changes:
  kafka/topics/upgrade-run:
    written: 1..20
    consumed:
      upgrade-*: 1..
  "redis/0/customer:*": { written: 2..8, type: hash | string, ttl: none }
  redis/0/events:
    written: any
    membersWritten: 1..10
  redis/0/order:*:
    written: 4
    ttl: 10m..2h
    fields:
      id: number
      total: positive number | null
      coupon: text (optional)
      items[].sku: text
  redis/0/receipt:*:
    optional: true
    written: 1

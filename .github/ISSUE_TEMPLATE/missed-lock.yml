name: Missed lock
description: A wrong lock that the linter does not report
labels: [missed lock]
body:
  - type: textarea
    id: code
    attributes:
      label: The code
      description: From the command that acquires the lock to the one that releases it. Replace names and keys as you like.
      render: ts
    validations:
      required: true
  - type: textarea
    id: accident
    attributes:
      label: What goes wrong with it?
    validations:
      required: true
  - type: input
    id: client
    attributes:
      label: Redis client and its version
      placeholder: ioredis 5.4

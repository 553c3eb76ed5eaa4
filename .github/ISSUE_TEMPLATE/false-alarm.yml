name: False alarm
description: The linter reports a lock that is right, or code that is not a lock
labels: [false alarm]
body:
  - type: textarea
    id: code
    attributes:
      label: The code
      description: The function that acquires the lock and the one that releases it. `npx --no lockproof report FILE:LINE` prints them with your names replaced.
      render: ts
    validations:
      required: true
  - type: textarea
    id: finding
    attributes:
      label: The message
      description: Copy it from the terminal or the editor.
    validations:
      required: true
  - type: textarea
    id: why
    attributes:
      label: Why is the code right?
  - type: input
    id: client
    attributes:
      label: Redis client and its version
      placeholder: ioredis 5.4

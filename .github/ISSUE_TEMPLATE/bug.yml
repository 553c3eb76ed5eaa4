name: Something else does not work
description: The runtime, a command, the editor extension, a fix
labels: [bug]
body:
  - type: textarea
    id: steps
    attributes:
      label: What did you do, what happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: 'In VS Code, the command "Lockproof: Copy Debug Information" copies them. Elsewhere, name Lockproof, Node and the Redis client.'
    validations:
      required: true

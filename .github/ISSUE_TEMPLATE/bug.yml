name: Bug
description: dlock does not do what its documentation says
labels: [bug]
body:
  - type: markdown
    attributes:
      value: A vulnerability? Please report it privately instead, as SECURITY.md describes.
  - type: textarea
    id: happened
    attributes:
      label: What happened, and what did you expect?
      description: The whole error, with its `code` and `cause`. dlock hides passwords in its messages; look for others before you send this.
    validations:
      required: true
  - type: textarea
    id: repeat
    attributes:
      label: How can we repeat it?
      description: The smallest program that shows it. If `memory:` or `sqlite:` shows it too, nobody needs a server.
      render: ts
    validations:
      required: true
  - type: input
    id: backend
    attributes:
      label: Backend
      description: URL without password, version of the server, strategy
      placeholder: postgres://db/app?strategy=version, PostgreSQL 18, behind pgbouncer
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      description: "`npm ls @dlock/core` and `node --version`"
      placeholder: dlock 0.1.0, Node 26.1.0
    validations:
      required: true

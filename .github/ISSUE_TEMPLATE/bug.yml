name: Bug
description: Something fails, or shows what is not true.
labels: [bug]
body:
  - type: textarea
    id: what
    attributes:
      label: What happened?
      description: What did you do, what did you expect, and what did you see? Leave out passwords and private data.
    validations:
      required: true
  - type: textarea
    id: report
    attributes:
      label: Report
      description: >-
        In VS Code, run **Cluster Observer: Report a Problem…** before you reload the window, and paste the report.
        On the command line, run the command again with `CLUSTER_OBSERVER_DEBUG=1`, and paste its stderr.
        That output, unlike the report, may name your servers and keys.
      render: text
    validations:
      required: true

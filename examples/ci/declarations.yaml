# What the cluster must run; see docs/operate/declarations.md. deploy.sh removes what you delete from this file.
actors: []
schedules:
  - {name: audit, target: grain/bank.office/main, cron: "0 0 3 * * *", type: bank.Audit, message: {}}
placement:
  policies:
    bank.branch: {exclude: [n1]}

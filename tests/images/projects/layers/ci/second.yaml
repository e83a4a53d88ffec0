services:
  app: {command: "run --tag=${TAG}", environment: {C: second}}
  db: {volumes: ["./data:/seed:ro"]}

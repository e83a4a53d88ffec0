name: overridden
services:
  api:
    build: {target: development}
    entrypoint: null
    command: !reset
    environment:
      A: !reset null
      B: changed
    volumes: !override ["second:/moved"]
    depends_on:
      old: !reset null
  cache:
    environment:
      A: !reset null
    volumes: !reset []
  queue:
    profiles: !reset []
    environment: !override {B: 2}
  old: !reset null

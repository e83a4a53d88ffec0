x-app: &app
  image: shop:${TAG:-latest}
  env_file: base.env
  environment: &variables
    MODE: production
    TOKEN: ${TOKEN}
    discovery.type: single-node

services:
  web:
    <<: *app
    command: serve ${FLAGS} "--token=${TOKEN}"
    volumes: ["uploads:/uploads/", "./conf:/etc/web:ro", /cache]
    secrets: [token]
    depends_on: [db]
  worker:
    <<: *app
    entrypoint: [/enter, -x]
    command: [work, "$$HOME"]
    environment: {<<: *variables, QUEUE: jobs}
    depends_on:
      db: {condition: service_healthy}
      debug: {condition: service_started, required: false}
  db:
    image: postgres:16
    environment: [POSTGRES_PASSWORD=x, TMPDIR=/scratch, node.name]
    volumes: ["data:/var/lib/postgresql/data"]
  mail: {image: mail, profiles: [mail]}
  debug: {image: debug, profiles: [tools], network_mode: "service:web"}

volumes: {uploads: {}, data: {}}
secrets:
  token: {file: ./token.txt}

services:
  web:
    image: shop:dev
    env_file: [dev.env, base.env]
    environment: [MODE=development, UNSET_LATER, "URL=db://${TOKEN}@db"]
    volumes:
      - {type: volume, source: other, target: /uploads, read_only: true}
      - ./conf/site.conf:/etc/site.conf
    secrets: [{source: other, target: /run/secrets/token}]
    depends_on:
      search: {condition: service_started}
  worker:
    entrypoint: [""]
    command: work --once
    environment: {QUEUE: null, EXTRA: "${MISSING:-default}"}
    links: ["search:index"]
  db:
    environment: {POSTGRES_DB: shop}
  search: {build: ., configs: [site]}

volumes: {other: {}}
secrets:
  other: {file: ./other-token.txt}
configs:
  site: {file: ./conf/site.conf}

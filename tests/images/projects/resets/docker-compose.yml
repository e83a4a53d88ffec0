name: renamed
services:
  api:
    build: .
    entrypoint: enter
    command: serve
    environment: {A: 1, B: 2, C: 3}
    volumes: ["first:/first", "second:/second"]
    depends_on: [cache, queue, old]
  cache:
    image: redis:${TAG}
    command: redis-server --save ""
    environment: [A=1, B=2]
    volumes: ["cached:/data"]
  queue: {image: queue, profiles: [never], environment: {A: 1}}
  old: {image: old}

volumes: {first: {}, second: {}, cached: {}}

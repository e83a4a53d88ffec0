name: blog

x-app: &app
  build:
    context: .
    target: development
  volumes:
    - .:/rails:cached
    - storage:/rails/storage
  environment:
    RAILS_ENV: test
    DATABASE_URL: postgres://blog@postgres/blog_test
  tty: true

services:
  migrate:
    <<: *app
    command: bin/rails db:prepare
  web:
    <<: *app
    ports:
      - target: 3000
        published: 3000
    depends_on:
      migrate:
        condition: service_completed_successfully
      postgres:
        condition: service_started
  postgres:
    image: docker.io/library/postgres:15
    command: postgres -c max_connections=20
    environment:
      POSTGRES_USER: blog
      POSTGRES_DB: blog_test
      POSTGRES_HOST_AUTH_METHOD: trust
    volumes:
      - ./db/schema.sql:/docker-entrypoint-initdb.d/10-schema.sql:ro
  redis:
    image: valkey/valkey:8

volumes:
  storage:

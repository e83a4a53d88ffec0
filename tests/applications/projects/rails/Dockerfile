FROM ruby:3.1-slim AS base
WORKDIR /rails
COPY . .
ENTRYPOINT ["/rails/bin/docker-entrypoint"]

FROM base AS development
EXPOSE 3000
CMD ["./bin/rails", "server", "-b", "0.0.0.0"]

FROM base AS production
CMD ["./bin/thrust", "./bin/rails", "server"]

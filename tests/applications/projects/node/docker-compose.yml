version: "3.8"

x-node: &node
  image: node:20-alpine
  working_dir: /usr/src/app
  volumes:
    - ./:/usr/src/app
    - /usr/src/app/node_modules
  environment:
    - REDIS_URL=redis://cache:6379
    - NODE_ENV=test
  restart: unless-stopped

services:
  api:
    <<: *node
    command: node server.js
    ports:
      - "127.0.0.1:${PORT:-3000}:3000"
    links:
      - "redis:cache"
  redis:
    image: redis:7
    command: redis-server --appendonly yes
    volumes:
      - redis-data:/data
  mail:
    image: mailhog/mailhog

volumes:
  redis-data: {}

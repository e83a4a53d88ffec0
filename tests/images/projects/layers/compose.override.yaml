# COMPOSE_FILE does not name this file, so Compose ignores it.
services:
  unread: {image: unread}

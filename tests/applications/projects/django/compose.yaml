services:
  db:
    image: postgres:15-alpine
    environment:
      POSTGRES_DB: shop
      POSTGRES_USER: django
      POSTGRES_PASSWORD: ${DB_PASSWORD:-secret}
    volumes:
      - pgdata:/var/lib/postgresql/data
    ports:
      - "15432:5432"
    healthcheck:
      test: ["CMD-SHELL", "pg_isready -U django"]
  web:
    build: .
    command: >
      sh -c "python manage.py migrate &&
             python manage.py runserver --noreload 0.0.0.0:8000"
    volumes:
      - .:/code
    ports:
      - "8000:8000"
    env_file: web.env
    depends_on:
      db:
        condition: service_healthy

volumes:
  pgdata:

"""Logs the name of each way to query, and then the number of its connection or its error."""
import time

import psycopg
import psycopg2
import redis

URL = "postgresql://postgres@db/postgres"
db, old_db, cache = psycopg.connect(URL, autocommit=True), psycopg2.connect(URL), redis.Redis("redis")


def in_transaction():
    with old_db, old_db.cursor() as cursor:
        cursor.execute("select pg_backend_pid()")
        return cursor.fetchone()[0]


WAYS = {
    "psycopg-simple": lambda: psycopg.ClientCursor(db).execute("select pg_backend_pid()").fetchone()[0],
    "psycopg-extended": lambda: db.execute("select pg_backend_pid(), %s", [1], prepare=False).fetchone()[0],
    "psycopg-prepared": lambda: db.execute("select pg_backend_pid(), %s", ["a"], prepare=True).fetchone()[0],
    "psycopg2": in_transaction,
    # redis-py closes its connection after LOADING, so these two log a reply instead.
    "redis-py-single": lambda: cache.append("empty", ""),
    "redis-py-multi": lambda: cache.pipeline().append("empty", "").strlen("empty").execute()[1],
}

while True:
    for name, way in WAYS.items():
        try:
            print(name, way())
        except (psycopg.Error, psycopg2.Error) as error:
            print(name, getattr(error, "sqlstate", None) or error.pgcode)
        except redis.BusyLoadingError:
            print(name, "LOADING")
    time.sleep(1)

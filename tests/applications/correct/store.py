"""A durable table. POST /KEY/VALUE sets a key once, PUT adds a value to it, GET /KEY lists its values, and
DELETE /KEY removes them.
"""
import os
import sqlite3
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

STATEMENTS = {"POST": "insert into rows select :key, :value where not exists (select from_key from rows "
                      "where from_key = :key)",
              "PUT": "insert into rows values (:key, :value)",
              "DELETE": "delete from rows where from_key = :key",
              "GET": "select 1"}


def query(text, **values):
    database = sqlite3.connect(os.environ["BRUIT_DIR"] + "/rows.db", isolation_level=None)
    try:
        return [row[0] for row in database.execute(text, values)]
    finally:
        database.close()


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        _, key, value = [*self.path.split("/"), ""][:3]
        query(STATEMENTS[self.command], key=key, value=value)
        text = " ".join(query("select value from rows where from_key = :key", key=key))
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    do_POST = do_PUT = do_DELETE = do_GET


query("create table if not exists rows (from_key, value)")
ThreadingHTTPServer(("0.0.0.0", 8000), Handler).serve_forever(poll_interval=600)

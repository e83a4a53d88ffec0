"""Calls a service. As a program, it fails unless each of its arguments is a URL that answers."""
import http.client
import json
import sys
from typing import Any
from urllib.parse import urlsplit


def call(url: str, method: str = "GET", timeout: float = 5) -> Any:
    """Raises OSError unless a whole reply with status 200 arrives."""
    address = urlsplit(url)
    connection = http.client.HTTPConnection(address.netloc, timeout=timeout)
    try:
        connection.request(method, address.path or "/")
        reply = connection.getresponse()
        if reply.status != 200:
            raise OSError(f"a reply with status {reply.status}")
        return json.load(reply)
    except (http.client.HTTPException, ValueError) as error:
        raise OSError(f"a broken reply: {error}") from error
    finally:
        connection.close()


if __name__ == "__main__":
    for each in sys.argv[1:]:
        call(each)

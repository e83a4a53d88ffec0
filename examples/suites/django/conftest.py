"""If WEB_ADDRESS is set, the test client calls that server, and the tests use that server's database."""
import os
from contextlib import closing
from http.client import HTTPConnection
from typing import Any

import pytest
from django.core.handlers.wsgi import WSGIRequest
from django.http import HttpResponse
from django.test import Client


def send_to_server(environ: dict[str, Any]) -> HttpResponse:
    request = WSGIRequest(environ)
    with closing(HTTPConnection(os.environ["WEB_ADDRESS"], timeout=10)) as server:
        server.request(request.method, request.get_full_path(), request.body, dict(request.headers))
        reply = server.getresponse()
        response = HttpResponse(reply.read(), status=reply.status, headers=dict(reply.headers))
    for cookie in reply.headers.get_all("Set-Cookie", []):
        response.cookies.load(cookie)
    response.wsgi_request = request
    return response


if "WEB_ADDRESS" in os.environ:
    @pytest.fixture
    def client() -> Client:
        client = Client()
        client.handler = send_to_server
        return client

    @pytest.fixture(scope="session")
    def django_db_setup() -> None:
        """Creates no test database."""

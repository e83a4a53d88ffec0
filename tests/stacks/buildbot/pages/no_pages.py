"""Debian omits Buildbot's web pages, without which the master serves no API. This plugin takes their place."""
from types import SimpleNamespace

from twisted.web.resource import Resource

plugin = SimpleNamespace(resource=Resource(), static_dir=".", version="1", description="No pages")

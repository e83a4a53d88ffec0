import os

from buildbot_worker.bot import Worker
from twisted.application import service

application = service.Application("buildbot-worker")
Worker("master", 9989, "worker", "password", os.getcwd(), keepalive=10, maxdelay=5).setServiceParent(application)

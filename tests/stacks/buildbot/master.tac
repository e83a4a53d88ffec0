from buildbot.master import BuildMaster
from twisted.application import service

basedir = "."
application = service.Application('buildmaster')  # The migration looks for these exact words.
BuildMaster(basedir, "master.cfg").setServiceParent(application)

"""The library of the programs that must print the same on Linux and in the virtual network. They use 127.0.0.1."""
import errno
import select
import socket
import time

ANY_PORT = ("127.0.0.1", 0)
EVENTS = {name: getattr(select, f"POLL{name}")
          for name in ("IN", "PRI", "OUT", "ERR", "HUP", "RDNORM", "RDBAND", "WRNORM", "WRBAND", "RDHUP")}
CASES = []


def case(function):
    CASES.append(function)
    return function


def print_cases():
    for each in CASES:
        print(each.__name__, outcome(each), flush=True)


def outcome(function, *arguments):
    try:
        return function(*arguments)
    except OSError as error:
        return errno.errorcode.get(error.errno, type(error).__name__)


def settle():
    time.sleep(0.05)


def pair():
    listener = socket.create_server(ANY_PORT)
    return socket.create_connection(listener.getsockname()), listener.accept()[0]


def bound(kind=socket.SOCK_STREAM):
    made = socket.socket(type=kind)
    made.bind(ANY_PORT)
    return made


def udp():
    return bound(socket.SOCK_DGRAM)


def events_of(poller, wait=0):
    return ["|".join(name for name, bit in EVENTS.items() if events & bit) for _, events in poller.poll(wait)]


def watching(make_poller, each, events):
    poller = make_poller()
    poller.register(each, events)
    return poller


def readiness(each, wait=0.0):
    """What select() reports, and the masks of poll() and epoll for several sets of watched events."""
    selected = [bool(ready) for ready in select.select([each], [each], [each], wait)]
    watched = (0, select.POLLIN, select.POLLOUT, select.POLLRDHUP, sum(EVENTS.values()))
    return selected, [events_of(watching(make, each, events)) for events in watched
                      for make in (select.poll, select.epoll)]

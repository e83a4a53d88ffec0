"""A client of the Redis protocol, RESP2, for the adapters of Redis and bruit-agent."""
from typing import Any

from adapter import connect


class Connection:
    def __init__(self, host: str, port: int) -> None:
        self.stream = connect(host, port).makefile("rwb")

    def call(self, *words: object) -> Any:
        """Returns a string, an integer, a list or None. An error reply raises OSError."""
        encoded = [str(word).encode() for word in words]
        self.stream.write(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in encoded))
        self.stream.flush()
        return self._value()

    def _line(self) -> str:
        line = self.stream.readline()
        if not line.endswith(b"\r\n"):
            raise OSError("the server closed the connection")
        return line[:-2].decode()

    def _value(self) -> Any:
        line = self._line()
        kind, text = line[0], line[1:]
        if kind == "-":
            raise OSError(text)
        if kind == "+":
            return text
        number = int(text)
        if kind == ":":
            return number
        if number < 0:
            return None
        if kind == "*":
            return [self._value() for _ in range(number)]
        return self.stream.read(number).decode() + self._line()

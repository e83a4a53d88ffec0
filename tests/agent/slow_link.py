"""SlowLink: a TCP proxy on loopback that limits the rate at which its target sends."""
import contextlib
import socket
import threading
import time


class SlowLink:
    """All connections share the rate. `carried` counts the target's bytes that have passed."""

    def __init__(self, test, bytes_per_second):
        self.bytes_per_second, self.carried = bytes_per_second, 0
        self.wire = threading.Lock()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self.listener.getsockname()[1]}"
        self.sockets = [self.listener]
        test.addCleanup(self.close)

    def forward_to(self, port):
        threading.Thread(target=self.accept, args=[port], daemon=True).start()

    def close(self):
        for end in self.sockets:
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)
            end.close()

    def accept(self, port):
        with contextlib.suppress(OSError):
            while True:
                client, target = self.listener.accept()[0], socket.socket()
                self.sockets += [client, target]
                target.connect(("127.0.0.1", port))
                threading.Thread(target=self.relay, args=[client, target, False], daemon=True).start()
                threading.Thread(target=self.relay, args=[target, client, True], daemon=True).start()

    def relay(self, source, sink, is_limited):
        with contextlib.suppress(OSError):
            while data := source.recv(8192):
                if is_limited:
                    with self.wire:
                        time.sleep(len(data) / self.bytes_per_second)
                        self.carried += len(data)
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)

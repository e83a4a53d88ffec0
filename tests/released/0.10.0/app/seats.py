"""Sells a seat unless it is taken. It looks, waits and then writes, so two buyers can get one seat."""
import http.server
import time

sold = []
hall = open("data/hall").read().strip()


class Seats(http.server.BaseHTTPRequestHandler):
    def answer(self, text):
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self):
        self.answer(" ".join(sold))

    def do_POST(self):
        if self.path not in sold:
            time.sleep(0.05)
            sold.append(self.path)
        self.answer(hall)


http.server.ThreadingHTTPServer(("0.0.0.0", 8000), Seats).serve_forever()

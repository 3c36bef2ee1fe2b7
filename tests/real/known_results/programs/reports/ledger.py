"""A database link, a small HTTP server and a load."""
import http.server
import os
import threading
from urllib.request import urlopen


def connect():
    import psycopg2
    return psycopg2.connect(os.environ["DATABASE_URL"])


def serve(action):
    class Handler(http.server.BaseHTTPRequestHandler):
        link = None

        def do_POST(self):
            try:
                Handler.link = Handler.link or connect()
                status = action(Handler.link, *map(int, self.path.split("/")[2:]))
            except Exception as error:
                print("failed:", repr(error))
                status, Handler.link = 503, None
            self.send_response(status)
            self.send_header("Content-Length", "0")
            self.end_headers()

        def log_message(self, *_):
            pass

    http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()


def load(path, count=40):
    def send(number, url):
        for turn in range(count):
            try:
                urlopen(url + path(number, turn), b"", 60)
            except OSError:
                pass

    for pair in enumerate(os.environ["FENCEPOST_URLS"].split()):
        threading.Thread(target=send, args=pair).start()

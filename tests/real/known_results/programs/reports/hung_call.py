"""Fetches an access token from another service, under python-redis-lock with auto_renewal.
broken: the call has no time-out. If no answer comes, the lock is renewed for ever.
fixed: the call has a time-out of 10 s.
The service is `issuer`. `issuer hangs` never answers its fourth call."""
import http.server
import itertools
import os
import sys
import time
from urllib.request import urlopen

mode = sys.argv[1]
if mode == "issuer":
    calls = itertools.count(1)

    class Issuer(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            time.sleep(10**6 if next(calls) == 4 and "hangs" in sys.argv else 0.1)
            self.send_response(200)
            self.send_header("Content-Length", "2")
            self.end_headers()
            self.wfile.write(b"ok")

    http.server.ThreadingHTTPServer(("127.0.0.1", 47811), Issuer).serve_forever()

import redis  # noqa: E402
import redis_lock  # noqa: E402
from shop import sell  # noqa: E402

client = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=90)
while True:
    try:
        with redis_lock.Lock(client, "token", expire=60, auto_renewal=True):
            urlopen("http://127.0.0.1:47811/token", b"", 10 if mode == "fixed" else None).read()
            if not sell():
                break
    except (OSError, redis.RedisError, redis_lock.NotAcquired) as error:
        print("failed:", repr(error))
    time.sleep(0.3)

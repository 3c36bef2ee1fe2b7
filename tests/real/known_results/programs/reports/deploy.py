"""single-beat 0.6.3 keeps one scheduler alive, with a lease of 300 s and a heartbeat of 60 s.
broken: the release as it is. After SIGTERM the key stays, so no scheduler runs for up to 5 minutes.
fixed: after SIGTERM, wait for the child and delete the key."""
import os
import sys
import time

mode = sys.argv[1]
if mode == "child":
    from shop import sell

    while sell():
        time.sleep(20)
    sys.exit()

os.environ.update(SINGLE_BEAT_REDIS_SERVER=os.environ["REDIS_URL"], SINGLE_BEAT_IDENTIFIER="beat",
                  SINGLE_BEAT_LOCK_TIME="300", SINGLE_BEAT_INITIAL_LOCK_TIME="301", SINGLE_BEAT_HEARTBEAT_INTERVAL="60")
from singlebeat import beat  # noqa: E402 (it reads these variables)

if mode == "fixed":
    class Polite(beat.Process):
        def proc_exit_cb(self, status):
            mine = "if (redis.call('get', KEYS[1]) or ''):find(ARGV[1], 1, true) == 1 then redis.call('del', KEYS[1]) end"
            beat.config.get_redis().eval(mine, 1, "SINGLE_BEAT_beat", f"{self.fence_token}:")
            super().proc_exit_cb(status)

    beat.Process = Polite
sys.argv[1:] = [sys.executable, __file__, "child"]
beat.main()

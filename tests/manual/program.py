"""Runs fencepost, and prints the CPU time of each slow command."""

import os
import shlex
import subprocess
import sys
import tempfile
import threading

SLOW_SECONDS = 2
TIMEOUT_SECONDS = 900


def cpu_seconds():
    return sum(os.times()[:4])


class Program:
    def __init__(self, path):
        self.path = path
        self.results = {}

    def run(self, command, folder=None, until=None, timeout=TIMEOUT_SECONDS):
        """Runs a command, or returns its earlier result. A line that begins with `until` ends it early."""
        if (command, until) not in self.results or ".toml" in command:
            before = cpu_seconds()
            self.results[command, until] = self._run(command, folder, until, timeout)
            if (spent := cpu_seconds() - before) >= SLOW_SECONDS:
                print(f"{spent:4.0f} s of CPU time: {command}", flush=True)
        return self.results[command, until]

    def _run(self, command, folder, until, timeout):
        words = [self.path, *shlex.split(command)[1:]]
        environment = {**os.environ, "PATH": os.path.dirname(sys.executable) + os.pathsep + os.environ["PATH"]}
        text = ""
        with tempfile.TemporaryFile("w+", encoding="utf-8") as errors:
            with subprocess.Popen(words, cwd=folder, env=environment, stdout=subprocess.PIPE, stderr=errors, encoding="utf-8") as child:
                deadline = threading.Timer(timeout, child.kill)
                deadline.daemon = True
                deadline.start()
                for line in child.stdout:
                    text += line
                    if until and line.startswith(until):
                        child.kill()
                        break
            deadline.cancel()
            errors.seek(0)
            return subprocess.CompletedProcess(words, child.returncode, text, errors.read())

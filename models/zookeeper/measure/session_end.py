"""When does a Java client that has lost all servers end its session? `ZOOKEEPER_JARS` chooses the release."""

import signal
import subprocess
import threading
import time

from ensemble import LIGHT, PATIENCE, Ensemble, class_path, kill

SESSION_S = 6
LIMIT_S = 4 * SESSION_S


def expires_after(how: signal.Signals) -> str:
    """Sends a signal to all servers as soon as a client is connected."""
    with Ensemble() as servers:
        hosts = ",".join(map(servers.address, servers.ports))
        main = ["org.apache.zookeeper.ZooKeeperMain", "-timeout", str(SESSION_S * 1000), "-server", hosts]
        command = ["java", *LIGHT, "-cp", class_path(), *main]
        shell = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        servers.callback(kill, shell)

        def says(state: bytes, limit_s: int) -> bool:
            limit = threading.Timer(limit_s, shell.kill)
            limit.start()
            servers.callback(limit.cancel)
            return any(state in line for line in shell.stdout or [])

        if not says(b"state:SyncConnected", PATIENCE):
            raise TimeoutError("the client does not connect")
        begun = time.monotonic()
        for process in servers.processes.values():
            process.send_signal(how)
        return f"{time.monotonic() - begun:.1f} s" if says(b"state:Expired", LIMIT_S) else f"not within {LIMIT_S} s"


if __name__ == "__main__":
    print("the servers refuse connections:", expires_after(signal.SIGKILL))
    print("the servers accept connections and are silent:", expires_after(signal.SIGSTOP))

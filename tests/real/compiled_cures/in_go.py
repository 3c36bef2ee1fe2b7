"""Checks the types of pieces of Go, each in a file of its own, and the drivers."""

import os
import re
import subprocess
from pathlib import Path

from drivers import programs

# Each module, and the packages of it that cures use. The blanks are libraries of the catalogue.
MODULES = {
    "github.com/go-redsync/redsync/v4@v{redsync}": [""],
    "github.com/bsm/redislock@v{redislock}": [""],
    "go.etcd.io/etcd/client/v3@v{etcd clientv3}": ["", "/concurrency"],
    "go.etcd.io/etcd/api/v3@v{etcd clientv3}": ["/etcdserverpb"],
    "github.com/hashicorp/consul/api@v1.4.0": [""],  # The module of Consul 1.7.3.
    "k8s.io/client-go@v{Kubernetes client-go}": ["/tools/leaderelection"],
    "github.com/benbjohnson/litestream@v{Litestream}": ["/s3"],
}

# The further packages that drivers use.
OF_DRIVERS = {
    "github.com/go-redsync/redsync/v4@v{redsync}": ["/redis", "/redis/goredis/v9"],
    "github.com/redis/go-redis/v9@v9.22.0": [""],
}

# The variables of the user's program: for all locks, and by lock.
COMMON = "ctx context.Context; key, value string; askedAt time.Time; lease time.Duration; ErrLeaseOver, ErrLockLost, ErrLost error"
ETCD = "client *clientv3.Client; session *concurrency.Session"
VARIABLES = {
    "redsync": "rs *redsync.Redsync",
    "redislock": "locker *redislock.Client; options *redislock.Options",
    "etcd": f"{ETCD}; mutex *concurrency.Mutex",
    "concurrency.Election": f"{ETCD}; election *concurrency.Election",
    "consul": "client *api.Client; ttl string; me []byte; done chan struct{}",
    "litestream": "leaser *s3.Leaser",
}

# The place of a piece that is no statement, by its beginning.
PLACES = {
    "&api.": "_ = %s",
    "clientv3.Config": "_ = %s",
    "LeaseDuration:": "_ = leaderelection.LeaderElectionConfig{%s}",
    "OnStoppedLeading:": "_ = leaderelection.LeaderCallbacks{%s}",
}


def compiles(folder, pieces, releases):
    how = {"cwd": folder, "env": os.environ | {"CGO_ENABLED": "0", "GOGC": "400"}, "text": True}
    modules = [it.format_map(releases) for it in MODULES | OF_DRIVERS]
    subprocess.run(["go", "mod", "download", *modules], check=True, **how)
    cache = subprocess.check_output(["go", "env", "GOMODCACHE"], **how).strip()
    sources, further = (
        {module.split("@")[0] + package: f"{cache}/{module.format_map(releases)}{package}" for module in it for package in it[module]}
        for it in (MODULES, OF_DRIVERS)
    )
    imports = "; ".join(f'"{it}"' for it in ["bytes", "context", "fmt", "os", "time", *sources])
    for number, (lock, _, code) in enumerate(sorted(pieces)):
        place = next((it for start, it in PLACES.items() if re.sub(r"\A//.*\n", "", code).startswith(start)), "%s")
        head = f"package cure; import ({imports}); var ({COMMON}; {VARIABLES.get(lock, '')})"
        (folder / f"{lock}-{number}.go").write_text(f"{head}\nfunc cure() error {{\n{place % code}\nreturn nil }}\n")
    for lock, text in programs(".go").items():
        (folder / f"{lock}-driver.go").write_text(text)
    checker = Path(__file__).resolve().with_name("types.go")
    command = ["go", "run", "-gcflags=all=-N -l -dwarf=false", checker]  # Its build takes much longer than its run.
    return subprocess.run([*command, *map("=".join, (sources | further).items())], **how).returncode == 0

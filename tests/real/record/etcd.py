"""Builds the server of etcd. The packages of Debian and conda-forge are older than the model."""

import subprocess
from pathlib import Path

MAIN = 'package main\nimport ("os"; "go.etcd.io/etcd/server/v3/etcdmain")\nfunc main() { etcdmain.Main(os.Args) }\n'


def server(folder: Path, version: str) -> str:
    """Returns the path of the program."""
    folder = folder / f"etcd-server-{version}"
    if not (folder / "etcd").exists():
        folder.mkdir(exist_ok=True)
        (folder / "main.go").write_text(MAIN)
        (folder / "go.mod").write_text("module etcd\n")
        subprocess.run(["go", "get", f"go.etcd.io/etcd/server/v3@v{version}", "."], cwd=folder, check=True)
        subprocess.run(["go", "build"], cwd=folder, check=True)
    return str(folder / "etcd")

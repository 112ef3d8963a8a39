#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Writes a Docker archive from Debian packages and folders, without root or a container engine.

Packages come with their dependencies, and no maintainer script runs. If busybox is among them, it provides every
command that is otherwise missing. Files that start with #! become executable. Downloads are kept in $DEBS
(default: debs beside the archive). The package lists must be current: run apt-get update first."""
import argparse
import hashlib
import io
import json
import os
import shutil
import subprocess
import tarfile
import tempfile
from pathlib import Path

# Only maintainer scripts use these.
UNNEEDED = """adduser debconf dpkg init-system-helpers libdb5.3 libperl5.36 libpam-modules libpam-modules-bin locales
libc-l10n passwd perl perl-base perl-modules-5.36 tar ucf usrmerge""".split()

Owners = dict[str, tuple[int, int, int]]


def output(*command: str, cwd: Path | None = None) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, cwd=cwd).stdout


def unpack_packages(root: Path, debs: Path, packages: list[str], without: list[str]) -> None:
    debs.mkdir(parents=True, exist_ok=True)
    apt = ["apt-get", "-qq"]
    for setting in ("Debug::NoLocking=1", "Dir::State::status=/dev/null", f"Dir::Cache::archives={root}",
                    f"Dir::Cache::pkgcache={debs}/index", f"Dir::Cache::srcpkgcache={debs}/source-index"):
        apt += ["-o", setting]
    plan = output(*apt, "install", "--print-uris", "--no-install-recommends", *packages)
    files = sorted(line.split()[1] for line in plan.splitlines() if line.startswith("'"))
    files = [file for file in files if file.split("_")[0] not in UNNEEDED + without]
    missing = [file.split("_")[0] for file in files if not (debs / file).exists()]
    if missing:
        output(*apt, "download", *missing, cwd=debs)
    for file in files:
        output("dpkg-deb", "-x", str(debs / file), str(root))
    for folder in ("doc", "man", "locale", "info"):
        shutil.rmtree(root / "usr/share" / folder, ignore_errors=True)


def link_merged_usr(root: Path) -> None:
    """From Debian 13 on, packages have files only below /usr, and rely on the links that base-files provides."""
    if not (root / "lib64").exists():
        for name in ("bin", "sbin", "lib", "lib64"):
            if (root / "usr" / name).exists() and not (root / name).exists():
                (root / name).symlink_to("usr/" + name)


def link_busybox(root: Path) -> None:
    folders = [root / name for name in ("bin", "sbin", "usr/bin", "usr/sbin")]
    for busybox in (folder / "busybox" for folder in folders if (folder / "busybox").exists()):
        for name in output(str(busybox), "--list").split():
            if not any(os.path.lexists(folder / name) for folder in folders):
                (busybox.parent / name).symlink_to("busybox")


def index_libraries(root: Path) -> None:
    """Without the cache, the loader tries dozens of paths for each library, in every process."""
    (root / "etc/ld.so.conf").write_text("include /etc/ld.so.conf.d/*.conf\n")
    output("/sbin/ldconfig", "-X", "-r", str(root))
    shutil.rmtree(root / "var/cache/ldconfig", ignore_errors=True)  # It holds inode numbers and times.


def read_owners(root: Path, items: list[str]) -> Owners:
    owners = {"tmp": (0, 0, 0o1777), "var/tmp": (0, 0, 0o1777)}
    for item in items:
        path, value = item.lstrip("/").split("=")
        user, group, mode = value.split(":")
        if not (root / path).exists():
            (root / path).mkdir(parents=True)
        owners[path] = (int(user), int(group), int(mode, 8))
    return owners


def write_layer(path: Path, root: Path, owners: Owners) -> None:
    def normalise(entry: tarfile.TarInfo) -> tarfile.TarInfo:
        is_script = False
        if entry.isfile():
            with open(root / entry.name, "rb") as file:
                is_script = file.read(2) == b"#!"
        mode = 0o755 if is_script or entry.isdir() or entry.mode & 0o100 else 0o644
        entry.uid, entry.gid, entry.mode = owners.get(entry.name, (0, 0, mode))
        entry.uname, entry.gname, entry.mtime = "", "", 0
        return entry

    with tarfile.open(path, "w") as layer:
        for name in sorted(os.listdir(root)):
            layer.add(root / name, name, filter=normalise)


def write_archive(path: Path, tag: str, layer: Path, settings: dict[str, object]) -> None:
    digest = hashlib.sha256(layer.read_bytes()).hexdigest()
    config: dict[str, object] = {"Env": ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"]}
    config.update(settings)
    text = json.dumps({"architecture": "amd64", "os": "linux", "config": config,
                       "rootfs": {"type": "layers", "diff_ids": ["sha256:" + digest]}}).encode()
    name = hashlib.sha256(text).hexdigest() + ".json"
    manifest = json.dumps([{"Config": name, "RepoTags": [tag], "Layers": [digest + "/layer.tar"]}]).encode()
    with tarfile.open(path, "w") as archive:
        archive.add(layer, digest + "/layer.tar")
        for member, data in ((name, text), ("manifest.json", manifest)):
            entry = tarfile.TarInfo(member)
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("archive", type=Path)
    parser.add_argument("tag")
    parser.add_argument("--packages", default="busybox", metavar="A,B")
    parser.add_argument("--without", default="", metavar="A,B", help="dependencies to leave out")
    parser.add_argument("--add", action="append", default=[], metavar="FOLDER", help="copied over the root")
    parser.add_argument("--own", action="append", default=[], metavar="PATH=UID:GID:MODE",
                        help="creates a folder, or changes a file")
    parser.add_argument("--config", default="{}", metavar="JSON", help="Entrypoint, Cmd, User and so on")
    args = parser.parse_args()
    for program in ("apt-get", "dpkg-deb"):
        if not shutil.which(program):
            parser.exit(2, f"{parser.prog}: found no {program}; make the image on Debian, or use one from docker save\n")
    parent = args.archive.resolve().parent
    with tempfile.TemporaryDirectory(dir=parent, prefix=".") as work:
        root, layer = Path(work, "root"), Path(work, "layer.tar")
        for folder in ("etc", "tmp", "root", "run", "proc", "dev", "sys", "var/tmp"):
            (root / folder).mkdir(parents=True)
        debs = Path(os.environ.get("DEBS", parent / "debs")).resolve()
        if args.packages:
            unpack_packages(root, debs, args.packages.split(","), args.without.split(","))
        link_merged_usr(root)
        link_busybox(root)
        index_libraries(root)
        (root / "etc/passwd").write_text("root:x:0:0::/root:/bin/sh\n")
        (root / "etc/group").write_text("root:x:0:\n")
        for folder in args.add:
            shutil.copytree(folder, root, symlinks=True, dirs_exist_ok=True)
        write_layer(layer, root, read_owners(root, args.own))
        write_archive(args.archive, args.tag, layer, json.loads(args.config))


if __name__ == "__main__":
    main()

# SPDX-License-Identifier: Apache-2.0
# test (slow, sanitized): PROGRAM
"""image_archives.py PROGRAM: images that no tool would write are unpacked safely, or refused with the cause."""
import gzip
import hashlib
import io
import json
import os
import platform
import random
import shutil
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

UNPACKED = "found no etcd on the image's PATH"


def entry(name, content=b"", kind=tarfile.REGTYPE, link="", mode=0o644):
    info = tarfile.TarInfo(name)
    info.type, info.linkname, info.mode, info.size = kind, link, mode, len(content)
    return info, content


def folder(name, mode=0o755):
    return entry(name, kind=tarfile.DIRTYPE, mode=mode)


def symlink(name, target):
    return entry(name, kind=tarfile.SYMTYPE, link=str(target))


def hardlink(name, target):
    return entry(name, kind=tarfile.LNKTYPE, link=str(target))


def tar(*entries):
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as archive:
        for info, content in entries:
            archive.addfile(info, io.BytesIO(content))
    return out.getvalue()


def digest(content):
    return "sha256:" + hashlib.sha256(content).hexdigest()


def configuration(layers, **fields):
    return json.dumps({"os": "linux", "architecture": "amd64", "rootfs": {"diff_ids": [digest(x) for x in layers]},
                       **fields}).encode()


def docker(*layers, names=None, **fields):
    own = [f"{i}/layer.tar" for i in range(len(layers))]
    files = [symlink(name, "../" + own[layers.index(layer)]) if layers.index(layer) < i else entry(name, layer)
             for i, (name, layer) in enumerate(zip(own, layers))]
    manifest = json.dumps([{"Config": "config.json", "Layers": names or own}]).encode()
    return tar(*files, entry("config.json", configuration(layers, **fields)), entry("manifest.json", manifest))


def several_platforms(layer, architectures, default=None):
    blobs = []

    def blob(content, **fields):
        content = content if isinstance(content, bytes) else json.dumps(content).encode()
        blobs.append(entry("blobs/sha256/" + digest(content)[7:], content))
        return {"digest": digest(content), **fields}

    manifests = [blob({"config": blob(configuration([layer], architecture=name)), "layers": [blob(gzip.compress(layer, mtime=0))]},
                      platform={"os": "linux", "architecture": name}) for name in architectures]
    index = json.dumps({"manifests": [blob({"manifests": manifests})]}).encode()
    if default:  # As `docker save` writes it on a host of that architecture.
        config = "blobs/sha256/" + digest(configuration([layer], architecture=default))[7:]
        blobs.append(entry("manifest.json", json.dumps([{"Config": config, "Layers": []}]).encode()))
    return tar(*blobs, entry("index.json", index))


def load(image, expected, keep=False):
    """Returns the unpacked files: a link as "-> TARGET", a file as its text."""
    if not keep:
        shutil.rmtree("cache", ignore_errors=True)
    Path("image.tar").unlink(missing_ok=True)
    Path("image.tar").write_bytes(image)
    done = subprocess.run([program, "server", "etcd", "--image", "image.tar"], capture_output=True, text=True,
                          errors="replace", umask=0o077, env={**os.environ, "XDG_CACHE_HOME": str(work / "cache")})
    assert done.returncode == 2 and expected in done.stderr, (expected, done)
    assert [(p.name, p.read_text(), p.stat().st_nlink) for p in outside.iterdir()] == [("file", "outside", 1)]
    assert not list(Path("cache").glob("*/*/*/partial"))
    files = {}
    for root in Path("cache").glob("*/*/*/root"):
        for place, folders, names in os.walk(root):
            for path in (Path(place, name) for name in folders + names):
                assert path.is_symlink() or path.stat().st_mode & 0o7777 in (0o644, 0o755), path
                if path.is_symlink() or path.is_file():
                    text = "-> " + os.readlink(path) if path.is_symlink() else path.read_text(errors="replace")
                    files[str(path.relative_to(root))] = text
    return files


def unpacks(expected, *layers):
    found = load(docker(*(tar(*layer) for layer in layers)), UNPACKED)
    assert found == expected, found


def test_layers():
    unpacks({"d/new": "2", "e/.hidden": "1"}, [entry("d/old", b"1"), entry("e/.hidden", b"1"), entry("f/g/h")],
            [entry("d/new", b"2"), entry("d/.wh..wh..opq"), entry(".wh.f"), entry("nowhere/.wh.x")])
    unpacks({"a": "2"}, [entry("a", b"1")], [entry("a", b"2"), entry(".wh.a")])
    unpacks({"a": "2", "b/c": "2"}, [entry("a/x"), entry("b")], [entry("a", b"2"), folder("b"), entry("b/c", b"2")])
    unpacks({"a": "2", "b": "1"}, [entry("a", b"1"), hardlink("b", "./a")], [entry("a", b"2")])
    unpacks({"lib": "-> /usr/lib", "usr/lib/x": "2"}, [folder("usr/lib"), symlink("lib", "/usr/lib")], [entry("lib/x", b"2")])
    unpacks({"real/x": "1"}, [entry("real/x", b"1"), symlink("d", "real")], [folder("d"), entry("d/.wh..wh..opq")])
    unpacks({"a": "1"}, [entry("a", b"1")], [entry(".wh.a")], [], [entry("a", b"1")])
    unpacks({"d/é 中": "1", "d/" + "n" * 200: ""},
            [folder("./"), folder("d", 0), entry("/d/é 中", b"1", mode=0o4700), entry("d/" + "n" * 200, mode=0),
             entry("null", kind=tarfile.CHRTYPE), entry("pipe", kind=tarfile.FIFOTYPE)])
    assert load(docker(b"", tar(entry("a", b"1"))[:513]), UNPACKED) == {"a": "1"}
    assert load(several_platforms(tar(entry("a", b"1")), ["arm64", "amd64", "unknown"]), UNPACKED) == {"a": "1"}
    assert load(several_platforms(tar(entry("a", b"1")), ["arm64", "amd64"], "arm64"), UNPACKED) == {"a": "1"}
    load(several_platforms(tar(entry("a", b"1")), ["arm64", "s390x"], "arm64"), "linux/arm64")


def test_nothing_leads_outside():
    inside = str(outside)[1:]
    climbing = "../" * 20 + inside
    for target in (outside, climbing):
        unpacks({"out": f"-> {target}", f"{inside}/file": "2"}, [symlink("out", target)],
                [entry("out/.wh.file"), entry("out/.wh..wh..opq"), entry("out/file", b"2")])
        load(docker(tar(symlink("out", target), hardlink("h", "out/file"))), "cannot unpack /h")
    unpacks({"f": "2"}, [symlink("f", outside / "file"), entry("f", b"2")])
    load(docker(tar(hardlink("h", outside / "file"))), "cannot unpack /h")
    load(docker(tar(symlink("loop", "loop"), entry("loop/x"))), "symbolic links")
    for item in (entry(climbing + "/new"), entry("a/../../x"), hardlink("h", climbing + "/file"), entry(".wh..."),
                 entry("a/.wh..")):
        load(docker(tar(item)), "leads outside")
    load(docker(tar(), names=["../outside/file"]), "leads outside")


def test_refusals():
    layer = tar(entry("a", b"content" * 1000))
    good = docker(layer)
    load(good, UNPACKED)
    load(good.replace(b"contentcontent", b"contentCONTENT", 1), "damaged: layer 0/layer.tar has the digest", keep=True)
    for size in (700, 5000, len(layer) + 1100):
        load(good[:size], "damaged")
    load(docker(layer[:3000]), "damaged")
    load(docker(layer, names=["other"]), "other is missing")
    load(docker(layer, rootfs={}), "does not list")
    load(docker(layer, config={"Env": [1]}), "Env")
    load(docker(layer, architecture="arm64"), "linux/arm64")
    load(docker(layer, os="windows"), "windows/amd64")
    load(several_platforms(layer, ["s390x", "unknown"]), "linux/s390x")
    load(layer, "neither manifest.json nor index.json")
    load(b"text", "not a readable tar archive")
    load(tar(entry("manifest.json", b"[\n{")), "manifest.json:2")
    load(tar(entry("manifest.json", b" " * (5 << 20))), "too large")
    huge = tarfile.TarInfo("huge")
    huge.size = 1 << 40
    load(docker(huge.tobuf(tarfile.GNU_FORMAT) + bytes(1024)), "too large")
    load(docker(layer, names=["0/layer.tar"] * 501), "too large")


def test_random_damage():
    generator = random.Random(1)
    layer = tar(folder("d"), entry("d/a", b"1"), symlink("s", "d"), hardlink("h", "s/a"), entry("d/.wh.b"))

    def damaged(content):
        content = bytearray(content)
        for _ in range(3):
            place = generator.choice([i for i, byte in enumerate(content) if byte != 0])
            content[place] = generator.choice(b'/."[{0\0\xff')
        return bytes(content)

    for _ in range(1000 if os.environ.get("FAULTLINE_DEEP") == "1" else 15):
        for image in (damaged(docker(layer)), docker(damaged(layer)), damaged(several_platforms(layer, ["amd64"]))):
            load(image, "image")


if platform.machine() != "x86_64":
    print("skipped: server binaries need x86-64")
    sys.exit(77)
program = os.path.realpath(sys.argv[1])
with tempfile.TemporaryDirectory() as temporary:
    work = Path(temporary).resolve()
    os.chdir(work)
    outside = work / "outside"
    outside.mkdir()
    (outside / "file").write_text("outside")
    for test in (test_layers, test_nothing_leads_outside, test_refusals, test_random_damage):
        test()

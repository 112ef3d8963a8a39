# SPDX-License-Identifier: Apache-2.0
"""Writes image archives for services.sh.

archives.py twins IN OUT: the image of IN, and a variant named vendor/NAME, as one `docker save` would hold them.
archives.py foreign OUT: box:test for two platforms, with only the files of arm64. It prints the digest.
"""
import hashlib
import io
import json
import sys
import tarfile

files: dict[str, bytes] = {}


def add_twins(path: str) -> None:
    with tarfile.open(path) as source:
        files.update({entry.name: data.read() for entry in source if (data := source.extractfile(entry))})
    first = json.loads(files["manifest.json"])[0]
    config = files[first["Config"]] + b"\n"
    name = hashlib.sha256(config).hexdigest() + ".json"
    second = dict(first, Config=name, RepoTags=["vendor/" + first["RepoTags"][0]])
    files.update({name: config, "manifest.json": json.dumps([second, first]).encode()})


def add_blob(kind: str, value: object) -> dict[str, object]:
    data = json.dumps(value).encode()
    digest = hashlib.sha256(data).hexdigest()
    files[f"blobs/sha256/{digest}"] = data
    return {"mediaType": f"application/vnd.oci.image.{kind}.v1+json", "digest": f"sha256:{digest}", "size": len(data)}


def add_foreign() -> None:
    manifests = []
    for architecture in "amd64", "arm64":
        files.clear()
        platform = {"os": "linux", "architecture": architecture}
        manifest = add_blob("manifest", {"config": add_blob("config", platform), "layers": []})
        manifests.append(dict(manifest, platform=platform))
    index = add_blob("index", {"manifests": manifests})
    index["annotations"] = {"io.containerd.image.name": "docker.io/library/box:test"}
    files["index.json"] = json.dumps({"manifests": [index]}).encode()
    files["oci-layout"] = b'{"imageLayoutVersion": "1.0.0"}'
    print(index["digest"])


def main() -> None:
    if sys.argv[1] == "twins":
        add_twins(sys.argv[2])
    else:
        add_foreign()
    with tarfile.open(sys.argv[-1], "w") as out:
        for name, data in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(data)
            out.addfile(entry, io.BytesIO(data))


main()

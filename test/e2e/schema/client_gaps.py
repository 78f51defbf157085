# client_gaps.py: lists what the installed qdrant-client has and vecextd lacks: routes, fields of
# REST models, and protobuf fields. It reads the sources and needs no server, but protoc.
#
# usage: client_gaps.py [--root DIR]   prints a line for each gap; the status is 1 if there is any
#        client_gaps.py --models       prints data/client_models.tsv for this client
#
# A decoder's source does not say which model a name belongs to. So a field of a model must be in
# data/client_models.tsv, the record of what has been looked at. If clients send it, the sources
# must also spell its name.

import argparse
import enum
import importlib
import pkgutil
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any, get_args

from google.protobuf import descriptor_pb2

RECORD = "test/e2e/schema/data/client_models.tsv"
DECODERS = ("cluster/api/rest/*", "cluster/api/common/*", "cluster/model/*", "cluster/snapshot/*.h", "src/core/bm25/*")


def modules_of(package: str) -> Iterator[Any]:
    for module in pkgutil.iter_modules(importlib.import_module(package).__path__):
        yield importlib.import_module(f"{package}.{module.name}")


def sources(root: Path, *patterns: str) -> str:
    return "".join(path.read_text() for pattern in patterns for path in sorted(root.glob(pattern)))


def route_gaps(root: Path) -> list[str]:
    def routes(pattern: str, text: str) -> set[str]:
        return {f"{method.upper()} {re.sub(r'{[^}]*}', '{}', path)}" for method, path in re.findall(pattern, text)}

    client = "".join(Path(module.__file__).read_text() for module in modules_of("qdrant_client.http.api"))
    theirs = routes(r'method="(\w+)",\s+url="([^"]+)"', client)
    if not theirs:
        sys.exit("client_gaps.py finds no routes in the client: it needs repair")
    ours = routes(r'Method::k(\w+),\s+"(/[^"]*)"', sources(root, "cluster/api/rest/*.cpp"))
    return [f"route {route}" for route in sorted(theirs - ours)]


def client_models() -> dict[str, Any]:
    """Classes that only wrap a result are numbered anew in each release."""
    module = importlib.import_module("qdrant_client.http.models.models")
    own = [kind for kind in vars(module).values() if isinstance(kind, type) and kind.__module__ == module.__name__]
    return {kind.__name__: kind for kind in own if not kind.__name__.startswith("InlineResponse")}


def members_of(kind: Any) -> dict[str, bool]:
    """The fields of a model or the words of an enum, and whether each is required."""
    if issubclass(kind, enum.Enum):
        return {str(member.value): False for member in kind}
    return {field.alias or name: field.is_required() for name, field in kind.model_fields.items()}


def marked_members(kind: Any) -> list[str]:
    return [name + "!" * required for name, required in members_of(kind).items()]


def enums_in(annotation: Any) -> Iterator[Any]:
    if isinstance(annotation, type) and issubclass(annotation, enum.Enum):
        yield annotation
    for argument in get_args(annotation):
        yield from enums_in(argument)


def sent_models(models: dict[str, Any]) -> set[Any]:
    """The client forbids unknown keys in the models of requests."""
    sent = {kind for kind in models.values() if getattr(kind, "model_config", {}).get("extra") == "forbid"}
    fields = [field for kind in sent for field in kind.model_fields.values()]
    return sent | {kind for field in fields for kind in enums_in(field.annotation)}


def model_gaps(root: Path) -> Iterator[str]:
    rows = [line.split("\t") for line in (root / RECORD).read_text().splitlines() if not line.startswith("#")]
    recorded = {(name, member) for name, members in rows for member in members.split()}
    text = sources(root, *DECODERS)
    spelled = set(re.findall(r'(?<=")\w+(?=")', text))
    models = client_models()
    sent = sent_models(models)
    for name, kind in sorted(models.items()):
        for member in marked_members(kind):
            word = member.rstrip("!")
            if (name, member) not in recorded:
                yield f"model {name}.{word}: new" + (", or newly required" if word != member else "")
            elif kind in sent and word not in spelled:
                yield f"model {name}.{word}: no decoder names it"


def enum_facts(scope: str, enums: Any) -> Iterator[str]:
    for kind in enums:
        yield from (f"{scope}.{kind.name}.{value.name} = {value.number}" for value in kind.value)


def message_facts(scope: str, messages: Any) -> Iterator[str]:
    for message in messages:
        name = f"{scope}.{message.name}"
        for field in message.field:
            label = "repeated " if field.label == field.LABEL_REPEATED else ""
            kind = field.type_name.lstrip(".") or field.Type.Name(field.type).removeprefix("TYPE_").lower()
            yield f"{name}.{field.name} = {field.number} ({label}{kind})"
        yield from message_facts(name, message.nested_type)
        yield from enum_facts(name, message.enum_type)


def protobuf_facts(files: Any) -> Iterator[str]:
    for file in files:
        yield from message_facts(file.package, file.message_type)
        yield from enum_facts(file.package, file.enum_type)
        for service in file.service:
            yield from (f"{file.package}.{service.name}/{method.name}" for method in service.method)


def protobuf_gaps(root: Path) -> list[str]:
    folder = root / "cluster/api/grpc/proto"
    with tempfile.NamedTemporaryFile() as out:
        names = [path.name for path in folder.glob("*.proto")]
        subprocess.run(["protoc", f"--descriptor_set_out={out.name}", *names], cwd=folder, check=True)
        ours = descriptor_pb2.FileDescriptorSet.FromString(out.read()).file
    theirs = [
        descriptor_pb2.FileDescriptorProto.FromString(module.DESCRIPTOR.serialized_pb)
        for module in modules_of("qdrant_client.grpc")
        if module.__name__.endswith("_pb2")
    ]
    return [f"protobuf {fact}" for fact in sorted(set(protobuf_facts(theirs)) - set(protobuf_facts(ours)))]


def main() -> int:
    parser = argparse.ArgumentParser(description="Lists what the installed qdrant-client has and vecextd lacks.")
    parser.add_argument("--root", type=Path, default=Path(__file__).resolve().parents[3], help="of the sources")
    parser.add_argument("--models", action="store_true", help=f"print {RECORD} for this client")
    options = parser.parse_args()
    if options.models:
        print(
            "# Written by client_gaps.py --models: each model of the client, and its fields (! if required) or words."
        )
        for name, kind in sorted(client_models().items()):
            print(name, " ".join(marked_members(kind)), sep="\t")
        return 0
    gaps = [*route_gaps(options.root), *model_gaps(options.root), *protobuf_gaps(options.root)]
    for gap in gaps:
        print(gap)
    return 1 if gaps else 0


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""Writes `items.rs`: Rust that uses every public item of every release with its released type.

    python3 sim/tests/released_api/generate.py [--check]

The script checks out each release, and reads its API from rustdoc's JSON (format 57, Rust 1.95). Add a new release to
RELEASES, and run the script again. The first run takes some minutes. `--check` compares the file and writes nothing.

The API of a release is what `cargo doc` shows through CRATES and TEST_CRATE, whichever crate defines it.
"""

import argparse
import json
import os
import subprocess
import sys
from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Json = dict[str, Any]

RELEASES: list[str] = [
    "cdb8fa208e353501e16f46ee887528fef764b7bb",
    "9226c9a6a79115af6fec8b6bae38328e55a4a9de",
    "001b6bb5fd488997410d1a342eb112e977fd5adc",
    "62e1a386746632a2d8b982bd1612db8c2ff24ea1",
    "f9414278b82936c45e8af41d5b4b47c4a8d95e0c",
    "faa252e60aa893ca9bf2e52eb8fd872f82bd786f",
    "71d8e5e161b33cad31af5c9c25585e31b765a9c4",
    "2e70023ab907ad5b2da001ce0c7d3556f2d598cc",
]
# The crates that programs use. The others are public only through their re-exports.
CRATES: list[str] = ["fencepost_models", "fencepost_faults", "fencepost"]
# Programs use this crate too, but 0.1.2 is the first release that has it.
TEST_CRATE: str = "fencepost_test"
HERE: Path = Path(__file__).resolve().parent
WORK: Path = HERE.parents[2] / "target/released-api"

# The promise lets these types get variants or fields.
MAY_GROW: set[str] = {"Message", "Note", "Action", "FaultKind", "Grant"}
# These arrays had another length in the first release. The test holds them to that of the second.
GREW: set[str] = {"Recipe::all", "Backend::all", "FaultKind::ALL", "note::NOTE_KINDS", "note::SHOP_KINDS"}
# A program cannot name the other traits that the compiler implements by itself.
AUTO_TRAITS: set[str] = {"Send", "Sync", "Unpin"}
# Types of other crates whose public path is neither `crate::Name` nor `std::module::Name`.
FOREIGN: dict[str, str] = {
    "serde_core::ser::Serialize": "serde::Serialize",
    "serde_core::de::Deserialize": "serde::Deserialize",
    "std::os::unix::net::stream::UnixStream": "std::os::unix::net::UnixStream",
    "redis::aio::ConnectionLike": "redis::aio::ConnectionLike",
}

HEAD: str = """\
//! Every public item of every release, with its type. If this file does not compile, a released program does not either.
//!
//! `generate.py` writes this file. Do not edit it.

#![allow(warnings, clippy::all, clippy::float_arithmetic, reason = "the file only has to compile")]

"""


def documents(commit: str) -> list[Json]:
    """Returns rustdoc's JSON of `fencepost` and of all its parts in a release."""
    checkout: Path = WORK / commit
    if not (checkout / "json").exists():
        checkout.mkdir(parents=True, exist_ok=True)
        archive: bytes = subprocess.check_output(["git", "archive", commit], cwd=HERE.parents[2])
        subprocess.run(["tar", "-xm"], input=archive, cwd=checkout, check=True)
        environment: dict[str, str] = {
            **os.environ,
            "CARGO_TARGET_DIR": str(WORK / "target"),
            "RUSTC_BOOTSTRAP": "1",
            "RUSTFLAGS": "--cfg madsim",
            "RUSTDOCFLAGS": "--cfg madsim -Z unstable-options --output-format json --document-hidden-items",
        }
        tree: list[str] = ["cargo", "tree", "--locked", "--all-features", "--package=fencepost", "--edges=normal"]
        listed: str = subprocess.check_output([*tree, "--prefix=none"], cwd=checkout, text=True)
        names: set[str] = {line.split()[0] for line in listed.splitlines() if line.startswith("fencepost")}
        if (checkout / "sim/test").exists():
            names.add("fencepost-test")
        packages: list[str] = [f"--package={name}" for name in sorted(names)]
        command: list[str] = ["cargo", "doc", "--locked", "--lib", "--no-deps", "--all-features", *packages]
        # The first release optimises its dependencies. With one profile, all releases share their builds.
        for setting in ["opt-level=0", "debug=false", "debug-assertions=false", "overflow-checks=false"]:
            command += [f"--config=profile.dev{table}.{setting}" for table in ["", '.package."*"', ".build-override"]]
        subprocess.run(command, cwd=checkout, env=environment, check=True)
        (WORK / "target/doc").rename(checkout / "json")
    return [json.loads(file.read_text()) for file in sorted((checkout / "json").glob("*.json"))]


class Unnameable(Exception):
    """A type has no public path, so a program cannot name it."""


def kind_of(item: Json) -> tuple[str, Any]:
    return next(iter(item["inner"].items()))


def has_doc(item: Json, word: str) -> bool:
    """Returns whether an item has `#[doc(word)]`."""
    return {"other": f"#[doc({word})]"} in item["attrs"]


class Crate:
    """One crate of a release."""

    def __init__(self, document: Json, public: dict[str, str]) -> None:
        self.index: Json = document["index"]
        self.paths: Json = document["paths"]
        self.root: Json = self.index[str(document["root"])]
        # The path by which the test names each item of the release, by the path of its definition.
        self.public: dict[str, str] = public
        self.self_type: str = "Self"

    def items(self, ids: list[int | None]) -> list[Json]:
        """Returns those of the items that `cargo doc` shows."""
        found: list[Json] = [self.index[str(one)] for one in ids if str(one) in self.index]
        return [item for item in found if not has_doc(item, "hidden")]

    def defined_at(self, item_id: int) -> str:
        return "::".join(self.paths[str(item_id)]["path"])

    # Types as Rust text.

    def path(self, path: Json) -> str:
        defined: str = self.defined_at(path["id"])
        crate, *modules = defined.split("::")
        if crate.startswith("fencepost"):
            if defined not in self.public:
                raise Unnameable(defined)
            name: str = self.public[defined]
        elif crate in ("core", "alloc", "std"):
            name = FOREIGN.get(defined, f"std::{modules[0]}::{modules[-1]}")
        else:
            name = FOREIGN.get(defined, f"{crate}::{modules[-1]}")
        return name + self.arguments(path.get("args"))

    def arguments(self, arguments: Json | None) -> str:
        if not arguments:
            return ""
        if "parenthesized" in arguments:
            call: Json = arguments["parenthesized"]
            return f"({', '.join(map(self.type, call['inputs']))}){self.result(call['output'])}"
        parts: list[str] = []
        for one in arguments["angle_bracketed"]["args"]:
            parts.append(one.get("lifetime") or (self.type(one["type"]) if "type" in one else one["const"]["expr"]))
        for one in arguments["angle_bracketed"]["constraints"]:
            binding: Json = one["binding"]
            if "equality" in binding:
                parts.append(f"{one['name']} = {self.type(binding['equality']['type'])}")
            else:
                parts.append(f"{one['name']}: {self.bounds(binding['constraint'])}")
        return f"<{', '.join(parts)}>" if parts else ""

    def result(self, output: Json | None) -> str:
        return f" -> {self.type(output)}" if output else ""

    def bounds(self, bounds: list[Json]) -> str:
        parts: list[str] = []
        for bound in bounds:
            if "outlives" in bound:
                parts.append(bound["outlives"])
            elif "trait_bound" in bound:
                trait: Json = bound["trait_bound"]
                maybe: str = "?" if trait["modifier"] == "maybe" else ""
                parts.append(self.binder(trait["generic_params"]) + maybe + self.path(trait["trait"]))
            else:
                parts.append(f"use<{', '.join(next(iter(one.values())) for one in bound['use'])}>")
        return " + ".join(parts)

    @staticmethod
    def binder(parameters: list[Json]) -> str:
        return f"for<{', '.join(one['name'] for one in parameters)}> " if parameters else ""

    def type(self, it: Json) -> str:
        kind, inner = next(iter(it.items()))
        match kind:
            case "resolved_path":
                return self.path(inner)
            case "generic":
                return self.self_type if inner == "Self" else str(inner)
            case "primitive":
                return "!" if inner == "never" else str(inner)
            case "tuple":
                return f"({''.join(self.type(one) + ',' for one in inner)})"
            case "slice":
                return f"[{self.type(inner)}]"
            case "array":
                return f"[{self.type(inner['type'])}; {inner['len']}]"
            case "impl_trait":
                return f"impl {self.bounds(inner)}"
            case "borrowed_ref":
                target: str = self.type(inner["type"])
                target = f"({target})" if target.startswith(("impl ", "dyn ")) else target
                lifetime: str = f"{inner['lifetime']} " if inner["lifetime"] else ""
                return f"&{lifetime}{'mut ' if inner['is_mutable'] else ''}{target}"
            case "dyn_trait":
                traits = [self.binder(one["generic_params"]) + self.path(one["trait"]) for one in inner["traits"]]
                return "dyn " + " + ".join(traits + ([inner["lifetime"]] if inner["lifetime"] else []))
            case "function_pointer":
                inputs: str = ", ".join(self.type(one) for _, one in inner["sig"]["inputs"])
                return f"{self.binder(inner['generic_params'])}fn({inputs}){self.result(inner['sig']['output'])}"
            case "qualified_path":
                owner: str = self.type(inner["self_type"])
                if inner["trait"] and inner["trait"]["path"]:
                    owner = f"<{owner} as {self.path(inner['trait'])}>"
                return f"{owner}::{inner['name']}"
        raise ValueError(f"a new kind of type: {it}")

    def generics(self, *levels: Json, first: str = "") -> tuple[str, str]:
        """Returns the parameters and the `where` clause of nested items, as those of one function."""
        lifetimes: list[str] = []
        others: list[str] = [first] if first else []
        clauses: list[str] = []
        for level in levels:
            for one in level["params"]:
                kind, inner = next(iter(one["kind"].items()))
                if kind == "lifetime":
                    lifetimes.append(": ".join([one["name"], *inner["outlives"]]))
                elif kind == "const":
                    others.append(f"const {one['name']}: {self.type(inner['type'])}")
                elif not inner["is_synthetic"]:
                    others.append(f"{one['name']}: {self.bounds(inner['bounds'])}".rstrip(": "))
            for one in level["where_predicates"]:
                bound: Json = one["bound_predicate"]
                binder: str = self.binder(bound["generic_params"])
                clauses.append(f"{binder}{self.type(bound['type'])}: {self.bounds(bound['bounds'])}")
        parameters: str = ", ".join(lifetimes + others)
        return f"<{parameters}>" if parameters else "", f" where {', '.join(clauses)}" if clauses else ""

    @staticmethod
    def applied(path: str, generics: Json) -> str:
        names: list[str] = [one["name"] for one in generics["params"]]
        return f"{path}<{', '.join(names)}>" if names else path

    # Each item as Rust that compiles only with that item. `NAME` stands for a name of its own.

    def signature(self, name: str, function: Json, *outer: Json, first: str = "") -> tuple[str, list[str]]:
        parameters, clause = self.generics(*outer, function["generics"], first=first)
        names: list[str] = []
        inputs: list[str] = []
        output: str = self.result(function["sig"]["output"])
        for place, (given, one) in enumerate(function["sig"]["inputs"]):
            names.append("self" if given == "self" and self.self_type == "Self" else f"a{place}")
            text: str = self.type(one)
            # Only a method takes the lifetime of its result from its first argument.
            if given == "self" and names[-1] != "self" and text.startswith("&") and not text.startswith("&'"):
                text = f"&'s {text[1:]}"
                parameters = f"<'s, {parameters[1:]}" if parameters else "<'s>"
                output = output.replace("'_", "'s").replace("&", "&'s ").replace("&'s '", "&'")
            inputs.append(f"{names[-1]}: {text}")
        prefix: str = "const " * function["header"]["is_const"] + "async " * function["header"]["is_async"]
        return f"{prefix}fn {name}{parameters}({', '.join(inputs)}){output}{clause}", names

    def call(self, callee: str, function: Json, *outer: Json, first: str = "") -> str:
        head, names = self.signature("NAME", function, *outer, first=first)
        own: list[Json] = [one for one in function["generics"]["params"] if "lifetime" not in one["kind"]]
        named: list[str] = [one["name"] for one in own if not one["kind"].get("type", {}).get("is_synthetic")]
        turbofish: str = f"::<{', '.join(named)}>" if named else ""
        return f"{head} {{ {callee}{turbofish}({', '.join(names)}){'.await' * function['header']['is_async']} }}"

    def pattern(self, path: str, fields: list[int | None], is_closed: bool) -> str:
        """Returns an arm of a `match` on a reference, which checks the type of each field."""
        named: list[Json] = self.items(fields)
        bindings: list[str] = [f"{one['name']}: f{place}" for place, one in enumerate(named)]
        checks: str = ""
        for place, one in enumerate(named):
            try:
                checks += f"let _: *const {self.type(one['inner']['struct_field'])} = f{place}; "
            except Unnameable:
                continue
        rest: list[str] = [] if is_closed and len(named) == len(fields) else [".."]
        return f"{path} {{ {', '.join(bindings + rest)} }} => {{ {checks}}}"

    def shape(self, path: str, item: Json, shape: Any) -> str:
        is_closed: bool = "non_exhaustive" not in item["attrs"] and item["name"] not in MAY_GROW
        if isinstance(shape, str):
            return self.pattern(path, [], is_closed)
        kind, inner = next(iter(shape.items()))
        if kind == "tuple":
            return self.pattern(path, inner, is_closed)
        return self.pattern(path, inner["fields"], is_closed and not inner["has_stripped_fields"])

    def data(self, path: str, item: Json) -> Iterator[str]:
        kind, inner = kind_of(item)
        parameters, clause = self.generics(inner["generics"])
        head: str = f"fn NAME{parameters}(it: &{self.applied(path, inner['generics'])}){clause}"
        self.self_type = self.applied(path, inner["generics"])
        if kind == "struct" and any("repr" in it and it["repr"]["packed"] for it in item["attrs"]):
            # No reference may point to a field of a packed struct.
            arm: str = self.shape(path, item, inner["kind"]).replace("= f", "= &f")
            yield f"{head} {{ match *it {{ {arm} }} }}"
        elif kind == "struct":
            yield f"{head} {{ match it {{ {self.shape(path, item, inner['kind'])} }} }}"
        else:
            variants: list[Json] = self.items(inner["variants"])
            for one in variants:
                arm = self.shape(f"{path}::{one['name']}", one, one["inner"]["variant"]["kind"])
                yield f"{head} {{ match it {{ {arm} _ => {{}} }} }}"
            is_whole: bool = len(variants) == len(inner["variants"])
            if is_whole and "non_exhaustive" not in item["attrs"] and item["name"] not in MAY_GROW:
                arms: str = " | ".join(f"E::{one['name']} {{ .. }}" for one in variants)
                yield f"{head} {{ use {path} as E; match it {{ {arms} => {{}} }} }}"
        traits: list[str] = []
        for block in self.items(inner["impls"]):
            try:
                yield from self.implementation(block["inner"]["impl"], self.applied(path, inner["generics"]), traits)
            except Unnameable:
                continue
        if traits:
            yield f"fn NAME() where {path}: {' + '.join(sorted(traits))} {{}}"

    def implementation(self, block: Json, own: str, traits: list[str]) -> Iterator[str]:
        """Yields the items of an `impl`. Adds its trait to `traits` if the `impl` has no parameters."""
        if block["blanket_impl"] or block["is_negative"]:
            return
        self.self_type = self.type(block["for"])
        if block["trait"]:
            name: str = self.defined_at(block["trait"]["id"]).split("::")[-1]
            if name == "StructuralPartialEq" or block["is_synthetic"] and name not in AUTO_TRAITS:
                return
            # rustdoc leaves the bounds of the type's own parameters out of these.
            if block["is_synthetic"] and any("type" in it["kind"] for it in block["generics"]["params"]):
                return
            parameters, clause = self.generics(block["generics"])
            # A bound has to name each lifetime, and a type parameter need not outlive `'static`.
            lifetime: str = "'r" if parameters else "'static"
            trait: str = self.path(block["trait"]).replace("&", f"&{lifetime} ").replace(f"&{lifetime} '", "&'")
            trait = f"for<'r> {trait}" if "&'r " in trait else trait
            if not parameters and self.self_type == own:
                traits.append(trait)
            else:
                check: str = f"fn has{parameters[:-1] + ', ' if parameters else '<'}X: {trait}>(){clause} {{}}"
                names: list[str] = [it["name"] for it in block["generics"]["params"] if "lifetime" not in it["kind"]]
                it: str = ", ".join([*names, self.self_type])
                yield f"fn NAME{parameters}(_: &{self.self_type}){clause} {{ {check} has::<{it}>() }}"
            return
        for item in self.items(block["items"]):
            kind, inner = kind_of(item)
            member: str = f"<{self.self_type}>::{item['name']}"
            try:
                if kind == "function":
                    yield self.call(member, inner, block["generics"])
                else:
                    yield f"const NAME: {self.type(inner['type'])} = {member};"
            except Unnameable:
                parameters, clause = self.generics(block["generics"])
                yield f"fn NAME{parameters}(){clause} {{ let _ = {member}; }}"

    def trait(self, path: str, inner: Json) -> Iterator[str]:
        """Yields a call of each method, and an implementation that has only the required items."""
        applied: str = self.applied(path, inner["generics"])
        required: list[str] = []
        for item in self.items(inner["items"]):
            kind, member = kind_of(item)
            if kind == "function":
                self.self_type = "This"
                yield self.call(f"This::{item['name']}", member, inner["generics"], first=f"This: {applied}")
                self.self_type = "Self"
                if not member["has_body"]:
                    required.append(f"{self.signature(item['name'], member)[0]} {{ {self.stand_in(member)} }}")
            elif kind == "assoc_type":
                required.append(f"type {item['name']} = ();")
            else:
                required.append(f"const {item['name']}: {self.type(member['type'])} = panic!();")
        parameters, clause = self.generics(inner["generics"])
        try:
            # A trait with a private supertrait has no implementations outside of fencepost.
            supertraits: str = self.bounds(inner["bounds"])
        except Unnameable:
            return
        own: str = f"X: {supertraits}".rstrip(": ")
        parameters = f"{parameters[:-1]}, X>" if parameters else "<X>"
        clause = f"{clause}, " if clause else " where "
        clause += own.replace("X", "Mine<X>", 1) if supertraits else "X: Sized"
        body: str = " ".join(required)
        yield f"mod NAME {{ struct Mine<X>(X); impl{parameters} {applied} for Mine<X>{clause} {{ {body} }} }}"

    @staticmethod
    def stand_in(function: Json) -> str:
        return "async { loop {} }" if "impl_trait" in (function["sig"]["output"] or {}) else "loop {}"

    def uses(self, path: str, item: Json) -> Iterator[str]:
        kind, inner = kind_of(item)
        try:
            if kind in ("struct", "enum"):
                yield from self.data(path, item)
            elif kind == "trait":
                yield from self.trait(path, inner)
            elif kind == "function":
                yield self.call(path, inner)
            elif kind == "constant":
                yield f"const NAME: {self.type(inner['type'])} = {path};"
            elif kind == "static":
                yield f"fn NAME() {{ let _: &{self.type(inner['type'])} = &{path}; }}"
            elif kind == "type_alias":
                parameters, _ = self.generics(inner["generics"])
                alias: str = self.applied(path, inner["generics"])
                yield f"fn NAME{parameters}(it: {alias}) -> {self.type(inner['type'])} {{ it }}"
        except Unnameable as missing:
            print(f"{path}: only its name is tested, because {missing} is private")


@dataclass
class Export:
    """A public path."""

    path: str
    is_shown: bool
    # The crate that defines the item.
    crate: Crate
    # `None` if the item is no part of fencepost.
    item: Json | None


class Release:
    """All crates of a release."""

    def __init__(self, commit: str) -> None:
        self.public: dict[str, str] = {}
        crates: list[Crate] = [Crate(document, self.public) for document in documents(commit)]
        self.crates: dict[str, Crate] = {crate.root["name"]: crate for crate in crates}
        # An id has a meaning only in its own document. The kind and the path of a definition are the same in all.
        self.definitions: dict[tuple[str, ...], tuple[Crate, Json]] = {
            (summary["kind"], *summary["path"]): (crate, crate.index[item_id])
            for crate in crates
            for item_id, summary in crate.paths.items()
            if summary["crate_id"] == 0 and item_id in crate.index
        }

    def follow(self, crate: Crate, item_id: int) -> tuple[Crate, Json | None]:
        """Returns the item behind a re-export, and the crate that defines it."""
        if str(item_id) in crate.index:
            return crate, crate.index[str(item_id)]
        summary: Json = crate.paths[str(item_id)]
        if summary["path"][0] not in self.crates:
            return crate, None
        return self.definitions[(summary["kind"], *summary["path"])]

    def walk(self, root: str) -> Iterator[Export]:
        """Yields each public path of a crate, hidden or not, the shortest first."""
        modules: deque[Export] = deque([Export(root, True, self.crates[root], self.crates[root].root)])
        seen: set[tuple[str, str]] = set()
        while modules:
            module: Export = modules.popleft()
            assert module.item is not None, f"{module.path} re-exports all of a foreign module"
            for item_id in module.item["inner"]["module"]["items"]:
                item: Json = module.crate.index[str(item_id)]
                kind, inner = kind_of(item)
                crate, target = self.follow(module.crate, inner["id"] if kind == "use" else item_id)
                is_shown: bool = module.is_shown and not has_doc(item, "hidden")
                if kind == "use" and inner["is_glob"]:
                    modules.append(Export(module.path, is_shown, crate, target))
                    continue
                if target is not None and has_doc(target, "hidden") and not has_doc(item, "inline"):
                    is_shown = False
                name: str = inner["name"] if kind == "use" else item["name"]
                export: Export = Export(f"{module.path}::{name}", is_shown, crate, target)
                target_kind: str = kind_of(target)[0] if target else ""
                # A name of the module itself comes first, and shadows the same name from a glob.
                if (export.path, target_kind) in seen:
                    continue
                seen.add((export.path, target_kind))
                if target_kind == "module":
                    modules.append(export)
                yield export

    def uses(self, released: dict[str, bool]) -> Iterator[str]:
        """Yields the uses of all items that `cargo doc` shows.

        `released` has the paths of the earlier releases, and gets those of this one. Its value says whether the test
        names the item by this path. An item keeps that name, so an unchanged item gives the same lines again.
        """
        roots: list[str] = [*CRATES, TEST_CRATE] if TEST_CRATE in self.crates else CRATES
        exports: list[Export] = [export for root in roots for export in self.walk(root)]
        # A released item that is now hidden can still be a part of a signature.
        usable: list[Export] = [export for export in exports if export.is_shown or export.path in released]
        for export in sorted(usable, key=lambda export: (not released.get(export.path), not export.is_shown)):
            if export.item is not None and kind_of(export.item)[0] != "module":
                self.public.setdefault(export.crate.defined_at(export.item["id"]), export.path)
        done: set[str] = set()
        for export in exports:
            if not export.is_shown:
                continue
            released.setdefault(export.path, False)
            yield f"use {export.path} as _;"
            if export.item is None or kind_of(export.item)[0] == "module":
                continue
            path: str = self.public[export.crate.defined_at(export.item["id"])]
            if path not in done:
                done.add(path)
                released[path] = True
                yield from export.crate.uses(path, export.item)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--check", action="store_true")
    only_checks: bool = parser.parse_args().check
    lines: dict[str, None] = {}
    released: dict[str, bool] = {}
    for commit in RELEASES:
        for line in Release(commit).uses(released):
            has_grown: bool = any(name in line.replace(">::", "::") for name in GREW)
            if commit != RELEASES[0] or not has_grown:
                lines[line] = None
    text: str = HEAD
    for number, line in enumerate(lines):
        needs_redis: bool = "::own::redis" in line or " redis::" in line or "<redis::" in line
        text += '#[cfg(feature = "redis")] ' * needs_redis + line.replace(" NAME", f" i{number}", 1) + "\n"
    if not only_checks:
        (HERE / "items.rs").write_text(text)
    elif (HERE / "items.rs").read_text() != text:
        sys.exit("items.rs differs from the API of the releases: run this script without --check")
    print(f"{len(lines)} uses of the items of {len(RELEASES)} releases")


if __name__ == "__main__":
    main()

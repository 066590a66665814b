#!/usr/bin/python3 -B
"""links_test.py <source folder> <server binary>: builds the manual strictly, then checks the links and anchors of the
built site and of the Markdown files outside of it. Also checks that the site loads nothing from the network."""
import functools
import html.parser
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from urllib.parse import unquote, urlsplit


class Page(html.parser.HTMLParser):
    """The anchors of an HTML file, its hyperlinks, and the resources that a browser loads with it."""

    def __init__(self, text):
        super().__init__()
        self.anchors, self.links, self.resources = set(), set(), set()
        self.feed(text)

    def handle_starttag(self, tag, attributes):
        for name, value in attributes:
            if name == "id":
                self.anchors.add(value)
            elif name in ("href", "src"):
                (self.links if tag == "a" else self.resources).add(value)


@functools.cache
def read(path):
    """Returns the Page of an HTML file, or of a Markdown file with the anchors that GitHub gives its headings."""
    text = path.read_text(encoding="utf-8")
    if path.suffix == ".html":
        return Page(text)
    page = Page("")
    text = re.sub(r"^ *```.*?^ *```", "", text, flags=re.M | re.S)
    for heading in re.findall(r"^#+ +(.*)", text, re.M):
        page.anchors.add(re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-"))
    page.links.update(re.findall(r"\]\(([^)\s]+)\)", re.sub(r"`[^`]*`", "", text)))
    return page


def problems_of(path, generated=()):
    """Yields a message for each broken link of a file. Links to the files in `generated` are not checked."""
    page = read(path)
    for link in sorted(page.links | page.resources):
        url = urlsplit(link)
        if url.scheme or url.netloc:
            if link in page.resources:
                yield f"loads {link} from the network"
            continue
        target = Path(os.path.normpath(path.parent / unquote(url.path))) if url.path else path
        if path.suffix == ".html" and target.is_dir():
            target /= "index.html"
        if target in generated:
            continue
        if not target.exists():
            yield f"{link}: no such file"
        elif url.fragment and target.suffix in (".html", ".md") and unquote(url.fragment) not in read(target).anchors:
            yield f"{link}: no such anchor"


def main(source, binary):
    root = Path(source).resolve()
    with tempfile.TemporaryDirectory() as directory:
        site = Path(directory)
        command = ["mkdocs", "build", "--strict", "--config-file", root / "mkdocs.yml", "--site-dir", site]
        if subprocess.run(command, env={**os.environ, "AEROLITH_BINARY": binary}).returncode != 0:
            print("0 passed, 1 failed")
            return 1
        results = {path.relative_to(site): list(problems_of(path)) for path in site.rglob("index.html")}
        generated = {root / "docs/reference" / f"{path.name}.md" for path in (site / "reference").iterdir()}
    # Links that leave docs/ are not in the site, so its sources are checked too.
    folders = [root / name for name in ("bench", "docs", "examples", "grammar", "packaging", "src", "tests")]
    for path in [*root.glob("*.md"), *(path for folder in folders for path in folder.rglob("*.md"))]:
        if "node_modules" not in path.parts:
            in_manual = path.is_relative_to(root / "docs")
            results[path.relative_to(root)] = list(problems_of(path, generated if in_manual else ()))
    for name, problems in sorted(results.items()):
        for problem in problems:
            print(f"{name}: {problem}")
    failed = sum(bool(problems) for problems in results.values())
    print(f"{len(results) - failed} passed, {failed} failed")
    return 1 if failed else 0


sys.exit(main(*sys.argv[1:]))

"""MkDocs hooks that add the generated reference, complete the navigation, draw diagrams, and accept GitHub's Markdown.

The environment variable AEROLITH_BINARY must name the server binary that the reference describes.
AEROLITH_MERMAID names the script that fetch_mermaid.sh downloads; without it, diagrams are shown as source text.
"""
import fnmatch
import os
import posixpath
import re
import sys
import tempfile
from pathlib import Path

from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File
from mkdocs.utils import get_relative_url

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(__file__))
import reference

LINK = re.compile(r"(?<!!)\[([^\]]+)\]\((\.\./[^)#\s]*)[^)\s]*\)")
LIST_ITEM = re.compile(r" *([-*]|\d+\.) +")
MERMAID = os.environ.get("AEROLITH_MERMAID")
generated = tempfile.TemporaryDirectory()


def on_files(files, config):
    if "AEROLITH_BINARY" not in os.environ:
        raise PluginError("cannot generate the reference: AEROLITH_BINARY is not set; run ./dev docs")
    for file in [file for file in files if re.fullmatch(r"tools/.*\.(py|sh)", file.src_uri)]:
        files.remove(file)
    if MERMAID:
        files.append(File("mermaid.min.js", os.path.dirname(MERMAID), config.site_dir, config.use_directory_urls))
    Path(generated.name, "reference").mkdir(exist_ok=True)
    for name, text in reference.pages(os.environ["AEROLITH_BINARY"]).items():
        Path(generated.name, "reference", name).write_text(text, encoding="utf-8")
        files.append(File(f"reference/{name}", generated.name, config.site_dir, config.use_directory_urls))
    unlisted = sorted({file.src_uri for file in files.documentation_pages()} - set(entries_of(config.nav)))
    config.nav = expand(config.nav, unlisted)
    if unlisted:
        raise PluginError(f"the nav of mkdocs.yml does not include {', '.join(unlisted)}")
    return files


def entries_of(nav):
    """Yields every page name and pattern of a navigation tree."""
    if isinstance(nav, str):
        yield nav
    else:
        for child in nav.values() if isinstance(nav, dict) else nav:
            yield from entries_of(child)


def expand(nav, unlisted):
    """Returns `nav` with each pattern replaced by its matches, which are removed from the list `unlisted`."""
    if isinstance(nav, str):
        return nav
    if isinstance(nav, dict):
        return {title: expand(child, unlisted) for title, child in nav.items()}
    expanded = []
    for entry in nav:
        if isinstance(entry, str) and "*" in entry:
            for name in fnmatch.filter(unlisted, entry):
                unlisted.remove(name)
                expanded.append(name)
        else:
            expanded.append(expand(entry, unlisted))
    return expanded


def on_page_markdown(markdown, page, **_):
    def unlink(link):
        """Replaces a link to a file outside of docs/, which the site does not contain, with the file's path."""
        path = posixpath.normpath(posixpath.join("docs", posixpath.dirname(page.file.src_uri), link[2]))
        if path.startswith("docs/"):
            return link[0]
        return f"`{path}`" if link[1].strip("`") == path else f"{link[1]} (`{path}`)"

    return LINK.sub(unlink, reindent_lists(markdown))


def on_post_page(html, page, **_):
    """Adds the scripts that draw diagrams. Mermaid is large, so only the pages with a diagram load it."""
    if not MERMAID or '<pre class="diagram">' not in html:
        return html
    urls = [get_relative_url(script, page.url) for script in ("mermaid.min.js", "tools/diagrams.js")]
    return html.replace("</body>", "".join(f'<script src="{url}"></script>' for url in urls) + "</body>")


def reindent_lists(markdown):
    """Converts GitHub's lists to Python-Markdown's, which need a blank line before them and four spaces per level."""
    lines = []
    columns = []  # The column at which the content of each open list item starts.
    in_fence = in_first_paragraph = False
    for line in markdown.splitlines():
        if not line.strip():
            lines.append("")
            in_first_paragraph = False
            continue
        indent = len(line) - len(line.lstrip())
        depth = len(columns)
        while columns and indent < columns[-1] and not in_fence:
            columns.pop()
        margin = columns[-1] if columns else 0
        is_code = in_fence or indent >= margin + 4
        item = None if is_code else LIST_ITEM.match(line)
        if item and not (in_first_paragraph and len(columns) < depth):
            lines.append("")
        if line.startswith("|") and not is_code:
            line = re.sub(r"`[^`]*`", lambda code: code[0].replace(r"\|", "|"), line)
        lines.append("    " * len(columns) + line[min(margin, indent):])
        if item:
            columns.append(item.end())
            in_first_paragraph = True
        if line.lstrip().startswith("```"):
            in_fence = not in_fence
    return "\n".join(lines)

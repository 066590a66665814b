#!/usr/bin/env python3
"""Draws AerolithDB's results relative to PostgreSQL's, and writes the SVG picture to standard output.

usage: plot.py FOLDER

FOLDER holds the saved outputs of run.sh, everyday.sh and large.sh as run.txt, everyday.txt and large.txt.
A missing file is skipped. Every measurement is drawn, whether it is a win or a loss.
"""
import math
import re
import statistics
import sys
from html import escape
from pathlib import Path

WIDTH, LEFT, RIGHT, ROW = 880, 340, 820, 22
# Mid-tones with enough contrast on white and on near-black, so that the picture needs no background.
TEXT, WIN, LOSS = "#767f8b", "#2f81d8", "#d2691e"
NUMBER = r" +(\d+(?:\.\d+)?)"


def throughput(text):
    """Returns the title and the rows of run.sh's output. A row is a label and a list of ratios; above 1 is a win."""
    rows = [(name.replace(", 1 clients", ", 1 client"), [float(ours) / float(theirs)])
            for name, ours, theirs in re.findall(rf"^(.+?){NUMBER}{NUMBER} (?:tps|rows/s) ", text, re.M)]
    return "Throughput of pgbench and COPY", rows


def cpu_time(text):
    """Like throughput(), for everyday.sh. Each group of statements that ends with a summary becomes one row."""
    rows, group = [], []
    for line in text.splitlines():
        if re.match(r"\d+ workloads", line):
            rows.append((f"{len(group)} statements of application {len(rows) + 1}", group))
            group = []
        elif match := re.fullmatch(rf"(.+?){NUMBER} us{NUMBER} us +x{NUMBER}", line):
            rows.append((match[1], [float(match[3]) / float(match[2])]))
        elif match := re.fullmatch(rf"(.+?){NUMBER}{NUMBER}{NUMBER}", line):
            ratio = float(match[3]) / float(match[2])
            if match[1].startswith("tpcc_"):
                rows.append(("TPC-C-like, " + match[1].removeprefix("tpcc_").replace("_", " "), [ratio]))
            else:
                group.append(ratio)
    if group:
        sys.exit("plot.py: everyday.txt is incomplete: its last group of statements has no summary")
    return "Server CPU time", rows


def large_table(text):
    """Like throughput(), for large.sh."""
    size = re.search(r"^(\d+) rows of (\d+) bytes on (\d+) node", text, re.M)
    if not size:
        return "", []
    rows = [(name, [float(ratio)]) for name, *_, ratio in re.findall(rf"^(.+?){NUMBER * 5}$", text, re.M)]
    nodes = "" if size[3] == "1" else f" on {size[3]} nodes"
    return f"Elapsed time, table of {int(size[1]) * int(size[2]) / 1e9:g} GB{nodes}", rows


def label(x, y, text, anchor="start", color=TEXT, weight="normal"):
    style = f'text-anchor="{anchor}" fill="{color}" font-weight="{weight}"'
    return f'<text x="{x:.1f}" y="{y}" {style}>{escape(text)}</text>'


def color_of(ratio):
    return WIN if ratio >= 1 else LOSS


def draw(sections, notes):
    """Returns the picture. The axis is logarithmic and symmetric, so that equal wins and losses look equally large."""
    doublings = max(1, *(math.ceil(abs(math.log2(r))) for _, rows in sections for _, ratios in rows for r in ratios))
    middle = (LEFT + RIGHT) / 2

    def x_of(ratio):
        return middle + math.log2(ratio) / doublings * (RIGHT - middle)

    marks = [label(middle - 12, 20, "← PostgreSQL 15 is faster", "end", LOSS, "bold"),
             label(middle + 12, 20, "AerolithDB is faster →", "start", WIN, "bold")]
    y = 40
    for title, rows in sections:
        y += ROW + 8
        marks.append(label(8, y, title, weight="bold"))
        for name, ratios in rows:
            y += ROW
            mean = statistics.geometric_mean(ratios)
            x, color = x_of(mean), color_of(mean)
            marks += [label(20, y, name),
                      f'<rect x="{min(x, middle):.1f}" y="{y - 11}" width="{max(abs(x - middle), 1):.1f}" height="13" '
                      f'fill="{color}"/>',
                      label(x + (6 if mean >= 1 else -6), y, f"{max(mean, 1 / mean):.2f}×",
                            "start" if mean >= 1 else "end", color)]
            if len(ratios) > 1:
                y += ROW
                marks.append(label(32, y, f"dots: {sum(r > 1 for r in ratios)} faster, "
                                          f"{sum(r < 1 for r in ratios)} slower"))
                marks += [f'<circle cx="{x_of(r):.1f}" cy="{y - 11 + i * 5 % 13}" r="2.2" fill="{color_of(r)}" '
                          f'opacity="0.7"/>' for i, r in enumerate(ratios)]
    grid = []
    for step in range(-doublings, doublings + 1):
        x = x_of(2 ** step)
        grid.append(f'<path d="M{x:.1f} 50V{y + 10}" stroke="{TEXT}" opacity="{0.2 if step else 1}"/>')
        if doublings <= 6 or step % 2 == 0:
            grid.append(label(x, 44, f"{2 ** abs(step)}×", "middle"))
    y += 16
    for note in notes:
        y += 18
        marks.append(label(8, y, note))
    return "\n".join([f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{y + 12}" '
                      f'viewBox="0 0 {WIDTH} {y + 12}" font-family="sans-serif" font-size="13" role="img">',
                      "<title>Speed of AerolithDB relative to PostgreSQL 15</title>", *grid, *marks, "</svg>"])


def main(folder):
    sections, builds = [], {}
    for name, parse in ("run", throughput), ("everyday", cpu_time), ("large", large_table):
        path = Path(folder, f"{name}.txt")
        if not path.exists():
            continue
        text = path.read_text(encoding="utf-8")
        title, rows = parse(text)
        build = re.search(r"^AerolithDB .*?\)", text, re.M)
        if not rows or not build:
            sys.exit(f"plot.py: {path} is not the complete output of bench/{name}.sh")
        sections.append((title, rows))
        builds.setdefault(build[0], []).append(f"{name}.sh")
    if not sections:
        sys.exit(f"plot.py: {folder} contains none of run.txt, everyday.txt and large.txt; run ./dev bench")
    notes = ["Logarithmic scale. The bar of a group of statements is their geometric mean."]
    print(draw(sections, notes + [f"{', '.join(scripts)}: {build}" for build, scripts in builds.items()]))


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    main(sys.argv[1])

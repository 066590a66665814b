"""Divides a psql script into statements, and its output into the results of those statements."""
import re

MARKER = "@@end-of-statement"
TOKEN = re.compile(r"""--[^\n]* | /\*.*?\*/ | \b[eE]'(?:[^'\\]|\\.|'')*' | '[^']*' | "[^"]*"
                       | (?<![\w$])(\$(?:[A-Za-z_]\w*)?\$).*?\1 | \\[;:] | \\[^\n]* | \w+ | \S | \n""", re.S | re.X)
# Rows have a tab or no semicolon, which tells them from the statements after a COPY that is meant to fail.
COPY_ROWS = re.compile(r"(?:(?:(?=[^\n]*\t)[^\n]*|[^\n;]*)\n)*?\\\.\n")
ROW_COUNT = re.compile(r"\(\d+ rows?\)")


def split_statements(script):
    """Returns the parts of `script`. Each ends with a line that completes a statement, or with the rows of a COPY."""
    statements, start, position, depth, last = [], 0, 0, 0, ""
    while token := TOKEN.search(script, position):
        text, position = token.group(), token.end()
        if text == "\n" and depth == 0 and (last == ";" or re.match(r"\\[^;:]", last)):
            if re.search(r"\bfrom\s+std(in|out)\b", script[start:position], re.I):
                rows = COPY_ROWS.match(script, position)
                position = rows.end() if rows else position
            statements.append(script[start:position])
            start, last = position, ""
        elif text != "\n" and not text.startswith(("--", "/*")):
            depth = max(0, depth + (text == "(") - (text == ")"))
            last = text
    return statements


def with_markers(statements):
    """Returns a script that prints a numbered marker after each statement."""
    return "".join(f"{statement}\\echo {MARKER} {number}\n" for number, statement in enumerate(statements))


def split_output(output):
    """Maps statement numbers to their output. A statement that psql skipped or did not reach has no entry."""
    output = re.sub(rf"\\echo {MARKER} \d+\n", "", output)  # after \set ECHO all, psql prints each marker twice
    parts = re.split(rf"{MARKER} (\d+)\n", output)
    return {int(number): text for text, number in zip(parts[::2], parts[1::2])}


def without_comments(statement):
    return re.sub(r"\A(\s|--[^\n]*|/\*.*?\*/)*", "", statement, flags=re.S).rstrip()


def comparable(statement, output, strict):
    """Returns the lines of `output`, without the properties that README.md lists as not compared."""
    if not strict:
        output = re.sub(r"^LINE \d+: .*\n *\^\n", "", output, flags=re.M)
        output = re.sub(r"^(CONTEXT|QUERY):  .*?(?=^(ERROR|WARNING|NOTICE|INFO):|\Z)", "", output, flags=re.M | re.S)
    lines = re.sub(r"pg_temp_\d+", "pg_temp", output).splitlines()
    outer, nested = statement, 1
    while nested:
        outer, nested = re.subn(r"\([^()]*\)", " ", outer)
    is_ordered = re.search(r"\border\s+by\b|^\\", outer, re.I)
    return sorted(lines) if not is_ordered and ROW_COUNT.search(output) else lines

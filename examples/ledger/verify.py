#!/usr/bin/python3
"""Verifies a ledger checkpoint, proof or export, as docs/internals/ledger-format.md specifies."""

import argparse
import base64
import hashlib
from pathlib import Path

from cryptography import x509


def require(condition, message):
    if not condition:
        raise ValueError(message)


def decode(word):
    data = base64.b64decode(word)
    require(base64.b64encode(data).decode() == word, "malformed base64")
    return data


def sha(data):
    return hashlib.sha256(data).digest()


def root_of(hashes):
    if len(hashes) == 1:
        return hashes[0]
    half = 1 << (len(hashes) - 1).bit_length() - 1
    return sha(b"\1" + root_of(hashes[:half]) + root_of(hashes[half:]))


def climb(index, last, start, path):
    """Follows a path as in RFC 9162. Returns the root of the leaves up to `start`, and the root of all leaves."""
    prefix = root = start
    for sibling in path:
        require(last > 0 and len(sibling) == 32, "malformed path")
        if index % 2 or index == last:
            prefix, root = sha(b"\1" + sibling + prefix), sha(b"\1" + sibling + root)
            while index and index % 2 == 0:
                index, last = index // 2, last // 2
        else:
            root = sha(b"\1" + root + sibling)
        index, last = index // 2, last // 2
    require(last == 0, "the path is too short")
    return prefix, root


def read_entry(data):
    """Returns the position, the leaf hash, and the fields or None if they are erased."""
    leaf, body = data[:62 + data[29]], data[62 + data[29]:]
    require(sha(body) == leaf[-32:] if body else leaf[16] in b"IOUDB", "values do not match their commitment")
    return int.from_bytes(leaf[:8], "big"), sha(b"\0" + leaf), body[16:] if body else None


def verify(text, authority, earlier=None, min_signers=1):
    """Returns (ledger, size, root) or raises an exception. `earlier` is the result for an earlier checkpoint."""
    first, *lines = text.splitlines()
    magic, version, ledger, size, root, _, quorum = first.split(" ")
    size, root = int(size), decode(root)
    require((magic, version) == ("aerolith-ledger", "1"), "unknown format")
    require(not earlier or (earlier[0] == ledger and earlier[1] <= size), "another ledger, or a rollback")
    signers, leaves, erased, extends = set(), [], set(), False
    commits = []
    for line in lines:
        kind, subject, *rest = line.split(" ")
        rest = [decode(word) for word in rest]
        if kind == "signature":
            node = x509.load_der_x509_certificate(rest[0])
            x509.load_pem_x509_certificate(authority).public_key().verify(node.signature, node.tbs_certificate_bytes)
            node.public_key().verify(decode(subject), first.encode())
            signers.add(node.subject)
        elif kind == "inclusion":
            position, leaf, _ = read_entry(decode(subject))
            require(position < size and climb(position, size - 1, leaf, rest)[1] == root, "the entry is not included")
        elif kind == "consistency":
            require(earlier and str(earlier[1]) == subject, "the proof starts from another checkpoint")
            index, last = (earlier[1] - 1, size - 1) if earlier[1] < size else (0, 0)
            while index % 2:
                index, last = index // 2, last // 2
            start, *path = rest if index else [earlier[2], *rest]
            extends = climb(index, last, start, path) == (earlier[2], root)
        else:
            position, leaf, fields = read_entry(decode(subject))
            require(kind == "entry" and position == len(leaves), "an entry is missing or out of order")
            leaves.append(leaf)
            commits.append(decode(subject)[17:25])
            if fields is None:
                erased.add(position)
            elif decode(subject)[16] == ord("E"):
                erased -= set(map(int, fields[12 + int.from_bytes(fields[2:6], "big"):].split()))
    require(len(signers) >= max(int(quorum), min_signers, 1), "too few signatures")
    require(not erased, "values are missing without a recorded erasure")
    require(commits == sorted(commits), "an entry is older than the entry before it")
    if leaves:
        require(len(leaves) == size and root_of(leaves) == root, "the entries do not match the checkpoint")
        extends = earlier and root_of(leaves[:earlier[1]]) == earlier[2]
    require(not earlier or extends, "the history does not extend the earlier checkpoint")
    return ledger, size, root


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("file", type=Path)
    parser.add_argument("ca_certificate", type=Path)
    parser.add_argument("earlier_checkpoint", type=Path, nargs="?")
    parser.add_argument("--quorum", type=int, default=1, help="the minimum number of signers")
    args = parser.parse_args()
    ca = args.ca_certificate.read_bytes()
    since = args.earlier_checkpoint and verify(args.earlier_checkpoint.read_text(), ca)
    print("valid: ledger %s with %d entries" % verify(args.file.read_text(), ca, since, args.quorum)[:2])

"""An S3 endpoint for tests, which can fail. With AWS_ENDPOINT_URL set, it is a proxy of that server; otherwise it holds the objects."""

import hashlib
import http.client
import http.server
import os
import random
import re
import threading
import urllib.parse

from servers import free_port, run

UPSTREAM = os.environ.get("AWS_ENDPOINT_URL")


class Bucket(http.server.ThreadingHTTPServer):
    """The bucket `test`. A request fails with the probability `failures`, before or after it has taken effect."""

    def __init__(self, seed):
        super().__init__(("127.0.0.1", free_port()), _Handler)
        self.objects, self.parts, self.failures, self.dice = {}, {}, 0, random.Random(seed)
        self.url = f"http://127.0.0.1:{self.server_port}"
        os.environ.update(AWS_ENDPOINT_URL=self.url, no_proxy="127.0.0.1")
        os.environ.setdefault("AWS_ACCESS_KEY_ID", "test")
        os.environ.setdefault("AWS_SECRET_ACCESS_KEY", "secret")
        threading.Thread(target=self.serve_forever, daemon=True).start()
        self.request("PUT", "")

    def request(self, method, target, body=""):
        return run("curl", "-fsS", "-X", method, "--aws-sigv4", "aws:amz:us-east-1:s3", "--data-binary", body,
                   "-u", "{AWS_ACCESS_KEY_ID}:{AWS_SECRET_ACCESS_KEY}".format_map(os.environ),
                   "-H", "x-amz-content-sha256: " + hashlib.sha256(body.encode()).hexdigest(), f"{self.url}/test/{target}")

    def keys(self, prefix):
        return re.findall("<Key>(.*?)</Key>", self.request("GET", f"?list-type=2&prefix={prefix}"))

    def handle_error(self, *_):
        """A killed node leaves its requests unfinished."""


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        body = self.rfile.read(length := int(self.headers.get("Content-Length", 0)))
        luck = self.server.dice.random()
        if len(body) == length and luck >= self.server.failures / 2:
            status, answer, headers = (self.forward if UPSTREAM else self.answer)(body)
        if len(body) < length or luck < self.server.failures:
            status, answer, headers = 503, b"", {}
        self.send_response(status)
        for name, value in {**headers, "Content-Length": len(answer)}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(answer)

    do_PUT = do_POST = do_DELETE = do_GET

    def forward(self, body):
        connection = http.client.HTTPConnection(UPSTREAM.removeprefix("http://"))
        connection.request(self.command, self.path, body, {k: v for k, v in self.headers.items() if k != "Expect"})
        with connection.getresponse() as response:
            return response.status, response.read(), {k: v for k in ("ETag", "Content-Range") if (v := response.getheader(k))}

    def answer(self, body):
        path, _, query = self.path.partition("?")
        key, query = urllib.parse.unquote(path.removeprefix("/test/")), dict(urllib.parse.parse_qsl(query, True))
        objects, parts = self.server.objects, self.server.parts
        if "list-type" in query:
            listed = "".join(f"<Contents><Key>{each}</Key></Contents>" for each in sorted(objects) if each.startswith(query["prefix"]))
            return 200, f"<ListBucketResult><IsTruncated>false</IsTruncated>{listed}</ListBucketResult>".encode(), {}
        if "uploads" in query:
            parts[key] = {}
            return 200, b"<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>", {}
        if "partNumber" in query:
            parts[key][int(query["partNumber"])] = body
        elif self.command == "DELETE":
            (parts if query else objects).pop(key, None)
        elif self.command != "GET" and key:
            objects[key] = b"".join(parts[key].values()) if query else body
        elif key and key not in objects:
            return 404, b"<Error><Code>NoSuchKey</Code></Error>", {}
        elif key:
            data, wanted = objects[key], re.findall(r"\d+", self.headers.get("Range", ""))
            if not wanted:
                return 200, data, {}
            first, last = int(wanted[0]), min(int(wanted[1]), len(data) - 1)
            return 206 if first < len(data) else 416, data[first:last + 1], {"Content-Range": f"bytes {first}-{last}/{len(data)}"}
        return 200, b"", {"ETag": '"1"'}

    def log_message(self, *_):
        pass

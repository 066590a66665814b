"""serve.py PORT: serves the current directory, and /tiles/z/x/y from the database of the PG variables."""
import http.server
import re
import subprocess
import sys


class Handler(http.server.SimpleHTTPRequestHandler):
    def do_GET(self):
        address = re.fullmatch(r"/tiles/([0-9]+)/([0-9]+)/([0-9]+)", self.path)
        if not address:
            return super().do_GET()
        query = subprocess.run(["psql", "-XAtc", f"SELECT encode(tile({', '.join(address.groups())}), 'hex')"], stdout=subprocess.PIPE, text=True)
        if query.returncode != 0:
            return self.send_error(404)
        self.send_response(200)
        self.send_header("Content-Type", "application/vnd.mapbox-vector-tile")
        self.end_headers()
        self.wfile.write(bytes.fromhex(query.stdout))


http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()

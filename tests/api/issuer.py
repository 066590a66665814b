"""An OpenID Connect issuer that publishes `published_keys`, and signs tokens. Importing it starts its server."""

import base64
import hmac
import http.server
import json
import threading
import time

from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa, utils
from cryptography.hazmat.primitives.hashes import SHA256

from api import free_port

SECRET = b"s" * 32
ISSUER_PORT = free_port()
ISSUER = f"http://127.0.0.1:{ISSUER_PORT}"
published_keys = []


class Provider(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response_only(200)
        self.end_headers()
        documents = {"/.well-known/openid-configuration": {"issuer": ISSUER, "jwks_uri": ISSUER + "/keys"},
                     "/keys": {"keys": published_keys}}
        self.wfile.write(json.dumps(documents[self.path]).encode())


def encode(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def jwt(key=SECRET, header=None, **claims):
    claims = {"iss": ISSUER, "aud": "shop", "exp": time.time() + 86400, "role": "member"} | claims
    claims = {name: claim for name, claim in claims.items() if claim is not None}
    text = ".".join(encode(json.dumps(part).encode()) for part in (header or {"alg": "HS256"}, claims)).encode()
    if isinstance(key, bytes):
        signature = hmac.digest(key, text, "sha256")
    elif isinstance(key, rsa.RSAPrivateKey):
        signature = key.sign(text, padding.PKCS1v15(), SHA256())
    else:
        numbers = utils.decode_dss_signature(key.sign(text, ec.ECDSA(SHA256())))
        signature = b"".join(number.to_bytes(32, "big") for number in numbers)
    return f"{text.decode()}.{encode(signature)}"


def publish_new_key():
    """Returns a new private key for ES256."""
    key = ec.generate_private_key(ec.SECP256R1())
    point = key.public_key().public_numbers()
    published_keys.append({"kty": "EC", "crv": "P-256", "x": encode(point.x.to_bytes(32, "big")),
                           "y": encode(point.y.to_bytes(32, "big"))})
    return key


threading.Thread(target=http.server.HTTPServer(("127.0.0.1", ISSUER_PORT), Provider).serve_forever, daemon=True).start()

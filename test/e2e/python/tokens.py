# tokens.py: JSON Web Tokens, as vecextd accepts them.

import base64
import hmac
import json


def _encoded(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=")


def signed_token(key, **claims):
    text = b".".join(_encoded(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    return (text + b"." + _encoded(hmac.digest(key.encode(), text, "sha256"))).decode()

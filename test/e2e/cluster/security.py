# security.py: two real peers with TLS and keys, the peers they refuse, and a peer that freezes.

import os
import signal
import socket
import ssl
import subprocess

import tap
from peers import HOST, Cluster, wait_for_agreement, wait_until

KEYS = {"service.api_key": "old-secret", "service.alt_api_key": "new-secret", "service.read_only_api_key": "ro-secret"}
SWAPPED_KEYS = {"service.api_key": "new-secret", "service.alt_api_key": "old-secret"}
NO_KEYS = dict.fromkeys(KEYS)
WARNING = "Peers are not authenticated"
POINTS = 40


def count(peer):
    return peer.request("POST", "/collections/c/points/count", {"exact": True})


def failure(peer, uri):
    return peer.get("/cluster")["message_send_failures"].get(uri, {}).get("latest_error", "")


def share_a_collection(a, b):
    a.put("/collections/c", {"vectors": {"size": 2, "distance": "Dot"}, "shard_number": 2})
    for number in range(POINTS):
        point = {"id": number, "vector": [number, 1], "payload": {"text": "x" * 200_000}}
        b.put("/collections/c/points?wait=true", {"points": [point]})
    for peer in (a, b):
        tap.same(len(peer.get("/collections/c/cluster")["remote_shards"]), 1)
        points = peer.post("/collections/c/points/scroll", {"limit": POINTS})["points"]
        tap.same([len(point["payload"]["text"]) for point in points], [200_000] * POINTS)


def handshake(peer, client):
    """Returns the peer's certificate, or None if it does not talk to a client with these TLS settings."""
    context = ssl.create_default_context(cafile=peer.settings["tls.ca_cert"])
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    context.set_alpn_protocols(["h2"])
    if client:
        context.load_cert_chain(client["tls.cert"], client["tls.key"])
    with socket.create_connection((HOST, peer.p2p_port), 30) as plain:
        try:
            with context.wrap_socket(plain, server_hostname=HOST) as secure:
                return secure.getpeercert() if secure.recv(1) else None
        except (ssl.SSLError, ConnectionError):
            return None


def wants_our_certificate(peer, foreign):
    assert handshake(peer, peer.settings)
    assert not handshake(peer, None)
    assert not handshake(peer, foreign)


def serves_a_renewed_certificate(peer):
    folder = peer.settings["tls.cert"].parent
    command = (
        "openssl req -x509 -days 2 -subj /CN=peer -key key.pem -out new.pem -CA cacert.pem -CAkey cakey.pem"
        f" -set_serial 0x4711 -addext subjectAltName=IP:{HOST}"
    )
    subprocess.run(command.split(), cwd=folder, check=True, capture_output=True)
    (folder / "new.pem").replace(peer.settings["tls.cert"])
    wait_until(lambda: handshake(peer, peer.settings)["serialNumber"] == "4711", "the new certificate")


def cannot_join(stranger, settings, reason, members):
    stranger.settings = stranger.cluster.settings | {"cluster.consensus.bootstrap_timeout_sec": 1} | settings
    logged = len(stranger.log())
    assert stranger.launch().wait_exit() > 0
    assert reason in stranger.log()[logged:], reason
    wait_for_agreement(members)


def notices_a_frozen_peer(a, b):
    b.process.send_signal(signal.SIGSTOP)
    try:
        os.waitpid(b.process.pid, os.WUNTRACED)
        answer = count(a)
        tap.same(answer.status, 500)
        assert b.uri in answer.error and "in time" not in answer.error, answer
        wait_until(lambda: failure(a, b.uri), "a send failure")
    finally:
        b.process.send_signal(signal.SIGCONT)
    wait_until(lambda: not failure(a, b.uri), "a successful greeting")
    # A greeting shows that one connection works. The count may take another, which can still fail.
    answer = wait_until(lambda: a.post("/collections/c/points/count", {"exact": True}), "a count")
    tap.same(answer, {"count": POINTS})


def refuses_another_cluster(a, b, stranger):
    b.kill()
    stranger.settings, stranger.bootstrap = dict(a.settings), None
    stranger.start().stop().p2p_port = b.p2p_port
    stranger.start()
    assert "another cluster" in count(a).error
    wait_until(lambda: "another cluster" in failure(a, b.uri), "a send failure")
    tap.same(list(stranger.get("/cluster")["peers"]), [str(stranger.id)])
    tap.same(stranger.get("/collections")["collections"], [])


def logs_are_right(members, stranger):
    tap.same(stranger.log().count(WARNING), 1)
    assert not any(WARNING in peer.log() for peer in members)
    assert not any("-secret" in peer.log() for peer in [*members, stranger])


def main(cluster):
    # Nothing listens there, so a peer that used the proxy would reach nobody.
    proxy = f"http://{HOST}:{cluster.free_port()}"
    os.environ.update(grpc_proxy=proxy, https_proxy=proxy, http_proxy=proxy, no_proxy="", no_grpc_proxy="")
    a = cluster.peer().start()
    b = cluster.peer(SWAPPED_KEYS, bootstrap=a).start()
    wait_for_agreement([a, b])
    foreign = cluster.authority("foreign").settings | {"tls.ca_cert": a.settings["tls.ca_cert"]}
    stranger = cluster.peer(bootstrap=f"{HOST}:{a.p2p_port}", name="stranger")

    cluster.case("peers in a key rotation exchange more than the request limit", share_a_collection, a, b)
    cluster.case("the peer port wants a certificate of our authority", wants_our_certificate, a, foreign)
    cluster.case("a renewed certificate is served without a restart", serves_a_renewed_certificate, a)
    for name, settings, reason in (
        ("without a key", NO_KEYS, "requires a key"),
        ("with the read-only key", NO_KEYS | {"service.api_key": "ro-secret"}, "does not accept"),
        ("with a foreign certificate", foreign, "is unavailable"),
        ("without TLS", NO_KEYS | {"cluster.p2p.enable_tls": False}, "is unavailable"),
    ):
        cluster.case(f"a peer {name} cannot join", cannot_join, stranger, settings, reason, [a, b])
    cluster.case("a call to a frozen peer fails before its deadline", notices_a_frozen_peer, a, b)
    cluster.case("another cluster at a peer's address stays apart", refuses_another_cluster, a, b, stranger)
    cluster.case("only an unprotected peer warns, and no key is logged", logs_are_right, [a, b], stranger)


with Cluster(KEYS | {"tls.cert_ttl": 1, "service.max_request_size_mb": 1}, tls=True) as secured:
    main(secured)
tap.finish()

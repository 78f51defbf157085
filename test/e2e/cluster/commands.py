# commands.py: runs vecextd to its end with the configuration of a Peer, which may be running meanwhile.
import copy


def launch(peer, *flags, settings=None):
    """Returns a twin of the peer, with its own process and log."""
    twin = copy.copy(peer)
    twin.process, twin.settings = None, peer.settings | (settings or {})
    twin.log_file = peer.directory / "command.log"
    twin.log_file.write_text("")
    return twin.launch(*flags)


def run(peer, *flags, settings=None):
    """Returns the exit status and the output."""
    twin = launch(peer, *flags, settings=settings)
    try:
        return twin.process.wait(600), twin.log()
    finally:
        twin.process.kill()
        twin.check_log()


def refusal(peer, *flags, settings=None):
    status, output = run(peer, *flags, settings=settings)
    assert status == 1, f"status {status}: {output}"
    return output

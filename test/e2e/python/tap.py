# tap.py: Test Anything Protocol for the scenario scripts: each case prints one line, a
# failed one its traceback as comments, and the end prints the plan.

import os
import re
import sys
import traceback

_count = 0
_failed = 0


def case(name, function, *arguments):
    """Returns whether the case passed."""
    try:
        function(*arguments)
    except Exception:  # any failure of a case is reported and the next one runs
        fail(name, traceback.format_exc().splitlines())
        return False
    succeed(name)
    return True


def succeed(name):
    global _count
    _count += 1
    print(f"ok {_count} - {name}", flush=True)


def fail(name, details):
    global _count, _failed
    _count += 1
    _failed += 1
    print(f"not ok {_count} - {name}", *details, sep="\n# ", flush=True)


def skip(name, reason):
    succeed(f"{name} # SKIP {reason}")


def name_of(function):
    return function.__name__.removeprefix("test_").replace("_", " ")


def is_selected(name):
    """Whether SCENES, a regular expression, matches. An underscore stands for a space too."""
    return re.search(os.environ.get("SCENES", "").replace("_", "[_ ]"), name, re.IGNORECASE)


def in_long_run(name):
    """True if the slow variants of cases are to run."""
    is_long = bool(os.environ.get("VECEXT_TEST_LONG"))
    if not is_long:
        print(f"# left to make check-long: {name}", flush=True)
    return is_long


def print_plan():
    """Returns whether all cases passed."""
    print(f"1..{_count}")
    return not _failed


def finish():
    sys.exit(0 if print_plan() else 1)


def same(found, wanted, what=""):
    assert found == wanted, f"{what}: found {found!r}, wanted {wanted!r}"


def raises(status, part, function, *arguments, **keywords):
    """The call fails with an HTTP status, or what gRPC has for it, and a text that contains a part."""
    import grpc
    from qdrant_client.http.exceptions import UnexpectedResponse

    codes = {400: "INVALID_ARGUMENT", 404: "NOT_FOUND", 409: "ALREADY_EXISTS", 422: "INVALID_ARGUMENT", 501: "UNIMPLEMENTED"}
    try:
        function(*arguments, **keywords)
    except UnexpectedResponse as error:
        text = error.content.decode()
        assert error.status_code == status and part in text, f"{error.status_code}: {text}"
        return
    except grpc.RpcError as error:
        wanted = part.replace('\\"', '"')  # the text of REST is within JSON
        assert error.code().name == codes[status] and wanted in error.details(), f"{error.code()}: {error.details()}"
        return
    raise AssertionError(f"no error, wanted {status} {part!r}")

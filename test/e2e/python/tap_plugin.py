"""Makes pytest print TAP, and applies SCENES and the markers of pytest.ini."""

import os
import traceback

import pytest
import tap

# What the setup, the call and the teardown of a case did.
PHASES = pytest.StashKey[list[pytest.CallInfo]]()


def name_of(item):
    name = tap.name_of(item.function)
    return f"{item.callspec.id}: {name}" if hasattr(item, "callspec") else name


def is_selected(item):
    if not tap.is_selected(name_of(item)) or not all(mark.args[0] for mark in item.iter_markers("only_if")):
        return False
    return not item.get_closest_marker("long") or os.environ.get("SCENES") or tap.in_long_run(name_of(item))


def pytest_collection_modifyitems(items):
    items[:] = sorted(filter(is_selected, items), key=lambda item: bool(item.get_closest_marker("last")))


def pytest_collectreport(report):
    if report.failed:
        tap.fail(f"{report.nodeid} can be loaded", report.longreprtext.splitlines())


def describe(error):
    """The lines of a traceback, without pytest's own frames."""
    parts = traceback.format_exception(error)
    return "".join(part for part in parts if "/_pytest/" not in part and "/pluggy/" not in part).splitlines()


def pytest_runtest_makereport(item, call):
    phases = item.stash.setdefault(PHASES, [])
    phases.append(call)
    if call.when != "teardown":
        return
    raised = [phase.excinfo.value for phase in phases if phase.excinfo]
    if errors := [error for error in raised if not isinstance(error, pytest.skip.Exception)]:
        tap.fail(name_of(item), [line for error in errors for line in describe(error)])
    elif raised:
        tap.skip(name_of(item), raised[0].msg)
    else:
        tap.succeed(name_of(item))
    print(f"# {sum(phase.duration for phase in phases):.1f} s", flush=True)


@pytest.hookimpl(trylast=True)
def pytest_sessionfinish(session):
    # A peer that crashes fails the run, though pytest has seen no error.
    if not tap.print_plan():
        session.exitstatus = pytest.ExitCode.TESTS_FAILED

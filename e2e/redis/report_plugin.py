# SPDX-License-Identifier: Apache-2.0
"""A pytest plugin that keeps the tests of redis-py on one node, and prints their results for python-suite.ts."""

import json
import os
import sys

import pytest
from redis._parsers.base import BaseParser

NODE = ("127.0.0.1", int(os.environ["NODE_PORT"]))
results = {}
server_errors = []


def skip_other_servers(event, args):
    """Some tests have hard-coded addresses, such as that of a replica. The hook runs before the connection is attempted."""
    if event == "socket.connect" and args[1] != NODE:
        pytest.skip("needs another server")


def parse_error(cls, response, parse=BaseParser.parse_error.__func__):
    """Records errors, because a test may catch one and fail later."""
    # The client tries this command on each RESP 3 connection, and ignores its rejection.
    if "MAINT_NOTIFICATIONS" not in response:
        server_errors.append(response)
    return parse(cls, response)


sys.addaudithook(skip_other_servers)
BaseParser.parse_error = classmethod(parse_error)


def pytest_runtest_logstart():
    server_errors.clear()


def pytest_runtest_logreport(report):
    result = results.setdefault(report.nodeid, {"name": report.nodeid, "outcome": "passed", "detail": ""})
    if report.passed or result["outcome"] != "passed":
        return
    if hasattr(report, "wasxfail"):
        detail = f"the suite expects it to fail: {report.wasxfail}"
    elif report.skipped:
        detail = report.longrepr[2]
    else:
        detail = " | ".join([report.longrepr.reprcrash.message[:300], *dict.fromkeys(server_errors)])
    result.update(outcome=report.outcome, detail=detail)


def pytest_sessionfinish(exitstatus):
    if exitstatus in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED):
        print("\nRESULTS", json.dumps(list(results.values())))

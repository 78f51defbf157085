#!/bin/sh
# inference.test.sh: an outside service embeds texts, and its failures write nothing. A mock stands in for it.
no_proxy=127.0.0.1 exec "$(dirname "$0")/../e2e/cluster/run.sh" ../inference/with_mock.py

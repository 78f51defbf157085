# shellcheck shell=bash
# ports.sh: TCP ports for the servers of a test. The other scripts source it.

reserve_ports=$(realpath -m "$(dirname "${BASH_SOURCE[0]}")/../e2e/python/reserve_ports.py")

# free_port: prints a port P. This script has P to P + 3 until it ends. It also has the same ports
# 10,000 higher, where sidecar.sh serves gRPC.
free_port() { "$reserve_ports" $$; }

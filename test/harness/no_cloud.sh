# no_cloud.sh: keeps tests away from this machine's cloud account. Sourced. e2e/cluster/peers.py does the same.
#
# Without keys for S3, vecextd asks a metadata service or STS for a role's. No client knows the scheme
# of these addresses, so none opens a connection. A test of roles names its own mock instead.
# shellcheck shell=bash
unset "${!AWS_@}"
export AWS_EC2_METADATA_DISABLED=true AWS_EC2_METADATA_SERVICE_ENDPOINT=none://invalid AWS_ENDPOINT_URL_STS=none://invalid

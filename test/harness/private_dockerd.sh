#!/bin/bash
# private_dockerd.sh: becomes a Docker engine that keeps to one folder. engine.sh calls it in new namespaces.
#
# usage: private_dockerd.sh DIR CGROUP [FLAG of dockerd...]
set -eu
folder=$1 cgroup=$2

# The engine writes to these three folders, and would find the machine's containerd in /run.
# /etc/docker may not exist, and resolv.conf may be a link into /run, so /etc gets an overlay.
etc=$(mktemp -d "$folder/etc.XXXX")
mkdir -p "$etc"/{upper/docker,work}
cp -L /etc/resolv.conf "$etc/upper/"
mount -t overlay -o "lowerdir=/etc,upperdir=$etc/upper,workdir=$etc/work" overlay /etc
for place in /run /opt /etc/docker; do
	[ ! -d "$place" ] || mount -t tmpfs -o mode=755 tmpfs "$place"
done

# With cgroups v1, a new mount starts at the caller's cgroup. So all containers stay below its memory limit.
if mountpoint -q /sys/fs/cgroup/memory; then
	umount /sys/fs/cgroup/memory
	mount -t cgroup -o memory cgroup /sys/fs/cgroup/memory
fi

exec dockerd --data-root "$folder/data" --exec-root "$folder/x" --pidfile "$folder/pid" -H "unix://$folder/sock" \
	--cgroup-parent "$cgroup" "${@:3}"

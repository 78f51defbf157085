#!/bin/bash
# enter.sh: mounts a container's file system and runs a command. images.py calls it in new namespaces.
#
# usage: enter.sh DIR LAYERS ro|rw [SOURCE TARGET ro|rw]... -- COMMAND...
#
# The root is DIR/root, and changes go to DIR/upper.
set -eu
root=$1/root mode=$3
mkdir -p "$1"/{root,upper,work}
mount -t overlay -o "lowerdir=$2,upperdir=$1/upper,workdir=$1/work,volatile" overlay "$root"
mount -t proc proc "$root/proc"
mount -t tmpfs tmpfs "$root/dev/shm"
shift 3
while [ "$1" != -- ]; do
	if [ -d "$1" ]; then
		mkdir -p "$root$2"
	elif [ ! -e "$root$2" ]; then
		install -D /dev/null "$root$2"
	fi
	mount --bind -o "$3" "$1" "$root$2"
	shift 3
done
mount -o "remount,bind,$mode" "$root"
exec "${@:2}"

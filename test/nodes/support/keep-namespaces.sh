#!/bin/sh
# keep-namespaces.sh RUN DIRECTORY: a network, mounts and processes of their own for one test run.
# They last until standard input closes, so they end with the tests, however those end.
run=$1 directory=$2

unshare --net --mount --pid --fork --kill-child bash -c '
  # The /proc of the outside still tells the number that others know this process by.
  read -r pid _ < /proc/self/stat
  mount -t proc proc /proc
  # containerd, runc, the kubelet and CNI plugins write here.
  for folder in /run /var/lib /var/log; do mount -t tmpfs tmpfs "$folder"; done
  # The kubelet sets these for the whole machine, so it gets copies. They hold its values already:
  # a kubelet exits if it reads a copy while another one writes it.
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file=${setting%=*}
    copy=/run/${file##*/}
    echo "${setting#*=}" > "$copy"
    mount --bind "$copy" "/proc/sys/$file"
  done
  ip link set lo up
  echo 1 > /proc/sys/net/ipv4/ip_forward
  echo "$pid"
  read -r _
'

# The kernel has ended every process, mount and network of the run. Cgroups and files remain.
for try in 1 2 3 4 5 6 7 8 9 10; do
  find /sys/fs/cgroup -depth -type d -path "*/$run*" -exec rmdir {} + 2>/dev/null && break
  sleep 0.2
done
rm -rf "$directory"

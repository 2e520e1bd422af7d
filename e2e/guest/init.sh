#!/bin/busybox sh
# The first process of the guest. It runs each line of the second serial port as a command, and reports its exit code there.
/bin/busybox --install -s /bin
mkdir -p /dev /proc /sys /tmp
mount -t devtmpfs dev /dev
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t debugfs debug /sys/kernel/debug
for module in /modules/*; do insmod "$module"; done

# These are the fixed addresses of QEMU's user network.
ip link set eth0 up
ip address add 10.0.2.15/24 dev eth0
ip route add default via 10.0.2.2

exec </dev/ttyS1 >/dev/ttyS1 2>&1
stty -echo
echo "exit code 0"
while read -r command; do
	sh -ec "$command" </dev/null
	printf '\nexit code %d\n' $?
done

"""Runs each validator in a network namespace of its own, and routes their IP packets with delay, a bandwidth limit and loss.

The validators then use the kernel's TCP from end to end. This needs root and `/dev/net/tun`, but no netem. The namespaces have no
names and no route to any other host, and they disappear with their processes.
"""
import ctypes
import fcntl
import heapq
import os
import random
import select
import socket
import struct
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

CLONE_NEWNET, TUNSETIFF, TUN_WITHOUT_HEADER = 0x40000000, 0x400454CA, 0x1001
#: The seconds of traffic that a limited line queues before it drops packets.
ROUTER_BUFFER = 0.1
libc = ctypes.CDLL(None, use_errno=True)


def check(result):
    if result:
        raise OSError(ctypes.get_errno(), "network namespaces need root")


def address(seat):
    return f"10.77.0.{seat + 1}"


class Namespace:
    def __init__(self, seat, congestion_control):
        with ThreadPoolExecutor(1) as thread:
            thread.submit(self.create, seat, congestion_control).result()

    def create(self, seat, congestion_control):
        check(libc.unshare(CLONE_NEWNET))
        self.handle = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        self.tun = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
        fcntl.ioctl(self.tun, TUNSETIFF, struct.pack("16sH22x", b"wan", TUN_WITHOUT_HEADER))
        for command in ["link set lo up", f"address add {address(seat)}/24 dev wan", "link set wan txqueuelen 10000 up"]:
            subprocess.run(["ip", *command.split()], check=True)
        if congestion_control:
            subprocess.run(["ip", "route", "replace", "10.77.0.0/24", "dev", "wan", "congctl", congestion_control], check=True)

    def enter(self):
        """Moves the calling thread into the namespace."""
        check(libc.setns(self.handle, CLONE_NEWNET))

    def popen(self, *args, **options):
        with ThreadPoolExecutor(1, initializer=self.enter) as thread:
            return thread.submit(subprocess.Popen, *args, **options).result()

    def forward(self, port):
        """Makes a loopback port of the namespace available on our own loopback, for clients."""
        door = socket.create_server(("127.0.0.1", port))
        self.enter()
        while True:
            near = door.accept()[0]
            try:
                far = socket.create_connection(("127.0.0.1", port))
            except OSError:
                near.close()
                continue
            for source, sink in [(near, far), (far, near)]:
                sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=copy, args=(source, sink), daemon=True).start()


def copy(source, sink):
    with suppress(OSError):
        while data := source.recv(65536):
            sink.sendall(data)
        sink.shutdown(socket.SHUT_WR)


def route(wires, namespaces, client_ports, loss, parent):
    """Forwards packets until the parent process ends. `wires` has each validator's delay and bandwidth, and counts the bytes."""
    for namespace, port in zip(namespaces, client_ports):
        threading.Thread(target=namespace.forward, args=(port,), daemon=True).start()
    tuns, draw, flying = [namespace.tun for namespace in namespaces], random.Random(1), []
    up, down = [0.0] * len(tuns), [0.0] * len(tuns)

    def take(sender, packet):
        now, receiver = time.monotonic(), packet[19] - 1
        if packet[0] >> 4 != 4 or not 0 <= receiver < len(tuns) or wires.cut[sender] or wires.cut[receiver]:
            return
        if draw.random() < loss or max(up[sender], down[receiver]) > now + ROUTER_BUFFER:
            return
        for line, seat in ((up, sender), (down, receiver)):
            line[seat] = max(line[seat], now) + (len(packet) / wires.rate[seat] if wires.rate[seat] else 0)
        arrival = max(up[sender], down[receiver]) + max(wires.delay[sender], wires.delay[receiver])
        heapq.heappush(flying, (arrival, receiver, packet))
        wires.sent[sender] += len(packet)
        wires.received[receiver] += len(packet)

    while os.getppid() == parent:
        for tun in select.select(tuns, [], [], max(0, flying[0][0] - time.monotonic()) if flying else 0.1)[0]:
            with suppress(BlockingIOError):
                for _ in range(16):
                    take(tuns.index(tun), os.read(tun, 2048))
        while flying and flying[0][0] <= time.monotonic():
            _, receiver, packet = heapq.heappop(flying)
            os.write(tuns[receiver], packet)

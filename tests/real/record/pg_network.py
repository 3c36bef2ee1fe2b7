"""The shop, and the proxy between one copy and PostgreSQL. Both listen on 127.0.0.1."""

import contextlib
import ctypes
import socket
import struct
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from socketserver import ThreadingMixIn

HOST = "127.0.0.1"
STOCK = 100
SO_ATTACH_FILTER, SO_DETACH_FILTER = 26, 27
DROP_ALL = ctypes.create_string_buffer(struct.pack("HBBI", 6, 0, 0, 0))  # The BPF program `return 0`.


def background(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


class Shop(ThreadingMixIn, HTTPServer):
    """The shop of `fencepost try`, without tokens. It can hold back one order."""

    daemon_threads = True

    def __init__(self):
        super().__init__((HOST, 0), ShopRequest)
        self.left, self.orders, self.last_read = STOCK, 0, 0.0
        self.holds_next, self.held_at, self.lets_go = False, None, threading.Event()
        self.books = threading.Lock()
        background(self.serve_forever)

    def close(self):
        self.lets_go.set()
        self.shutdown()
        self.server_close()


class ShopRequest(BaseHTTPRequestHandler):
    def do_GET(self):
        left, self.server.last_read = self.server.left, time.time()
        self.answer(str(left))

    def do_POST(self):
        shop = self.server
        if shop.holds_next:
            shop.holds_next, shop.held_at = False, time.time()
            shop.lets_go.wait()
        with shop.books:
            shop.left, shop.orders = int(self.path.removeprefix("/order?left=")), shop.orders + 1
        self.answer("")

    def answer(self, text):
        with contextlib.suppress(OSError):  # The copy may have given up.
            self.wfile.write(f"HTTP/1.0 200 OK\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())


class Proxy:
    """Forwards the connections of one copy. They wait until `admits` is set, and the copy's bytes wait for `sends`."""

    def __init__(self, target):
        self.target, self.listener = target, socket.create_server((HOST, 0))
        self.port = self.listener.getsockname()[1]
        self.is_asked, self.admits, self.sends = threading.Event(), threading.Event(), threading.Event()
        self.sends.set()
        self.ends, self.forgotten, self.silent = set(), set(), []
        background(self.accept)

    def go_silent(self):
        """Drops all packets that reach the proxy's sockets. So the kernel answers no keepalive, and senders back off."""
        self.silent = [self.listener, *self.ends]
        for end in self.silent:
            if end.fileno() >= 0:
                end.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", 1, ctypes.addressof(DROP_ALL)))

    def heal(self):
        for end in self.silent:
            if end.fileno() >= 0:
                end.setsockopt(socket.SOL_SOCKET, SO_DETACH_FILTER, 0)
        self.silent = []

    def forget(self):
        """Acts as a server's machine after a power loss: the copy learns of a connection's end only when it sends."""
        self.forgotten = set(self.ends)

    def close(self):
        self.heal()
        self.admits.set()
        self.sends.set()
        hang_up(self.listener, *self.ends)
        self.listener.close()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                background(self.serve, self.listener.accept()[0])

    def serve(self, near):
        self.is_asked.set()
        self.admits.wait()
        with near, contextlib.suppress(ConnectionError), socket.create_connection((HOST, self.target)) as far:
            for end in (near, far):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.ends |= {near, far}
            answers = background(self.pass_answers, far, near)
            with contextlib.suppress(OSError):
                while (data := near.recv(65536)) and near not in self.forgotten:
                    self.sends.wait()
                    far.sendall(data)
            hang_up(near, far)
            answers.join()
            self.ends -= {near, far}

    def pass_answers(self, far, near):
        with contextlib.suppress(OSError):
            while (data := far.recv(65536)) and far not in self.forgotten:
                near.sendall(data)
        if far not in self.forgotten:
            hang_up(near)


def hang_up(*ends):
    for end in ends:
        with contextlib.suppress(OSError):
            end.shutdown(socket.SHUT_RDWR)

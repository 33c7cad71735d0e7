"""Talks to the pods of streams.sh in the subprotocols of WebSocket."""

import asyncio
import base64
import ssl
import sys

import aiohttp

PODS, AUTHORITY, CERTIFICATE, KEY = sys.argv[1:]
V4 = "v4.channel.k8s.io"
ALL_BYTES = bytes(range(256))

# What is sent on channel 0, and the channel and the bytes that have to follow.
Turn = tuple[bytes, int, bytes]


async def talk(session: aiohttp.ClientSession, target: str, protocol: str, turns: list[Turn]) -> None:
    is_text = "base64" in protocol
    received: dict[int, bytes] = {}
    async with session.ws_connect(f"{PODS}/{target}", protocols=protocol.split()) as socket:
        for sent, channel, expected in turns:
            await (socket.send_str("0" + base64.b64encode(sent).decode()) if is_text else socket.send_bytes(b"\0" + sent))
            try:
                while expected not in received.get(channel, b""):
                    data = (await socket.receive(120)).data
                    number, data = (int(data[0]), base64.b64decode(data[1:])) if is_text else (data[0], data[1:])
                    received[number] = received.get(number, b"") + data
            except (TypeError, asyncio.TimeoutError):
                sys.exit(f"{target} in {protocol!r} should answer {expected!r}, but has sent {received}")
            received[channel] = received[channel].partition(expected)[2]


async def main() -> None:
    tls = ssl.create_default_context(cafile=AUTHORITY)
    tls.load_cert_chain(CERTIFICATE, KEY)
    async with aiohttp.ClientSession(connector=aiohttp.TCPConnector(ssl=tls)) as session:
        run = "web/exec?stdin=1&stdout=1&command="
        for protocol in ["", "channel.k8s.io", "base64.channel.k8s.io", V4, "v4.base64.channel.k8s.io", "v5.channel.k8s.io"]:
            await talk(session, run + "cat", protocol, [(ALL_BYTES, 1, ALL_BYTES)])
        await talk(session, "box/attach?stdin=1&stdout=1", V4, [(ALL_BYTES, 1, ALL_BYTES)])
        await talk(session, run + "sh", V4, [(b"a=7; echo $a\n", 1, b"7\n"), (b"exit $a\n", 3, b"exit status 7")])
        await talk(session, run + "bash&tty=1", V4, [
            (b"", 1, b"# "),
            (b"cd /etc; echo $((6*7))\r", 1, b"42"),
            (b"\x1b[A\x1b[D\x1b[D0\r", 1, b"420"),
            (b"", 1, b"# "),
            (b"cat os-r\t\r", 1, b"Debian"),
            (b"echo $((5*5)); sleep 999\r", 1, b"25"),
            (b"\x03", 1, b"# "),
            (b"\x03", 1, b"# "),
            (b"\x04", 3, b"exit status 130"),
        ])
        get: Turn = (b"GET / HTTP/1.1\r\nHost: web\r\n\r\n", 0, b"</html>")
        await talk(session, "web/portforward?ports=80,81", V4, [(b"", 0, b"P\0"), (b"", 3, b"refused"), get, get])
        redis: list[Turn] = [(b"SET a b\r\n", 0, b"+OK"), (b"*2\r\n$3\r\nGET\r\n$1\r\na\r\n", 0, b"$1\r\nb\r\n")]
        await talk(session, "cache/portforward?ports=6379", V4, redis)
        await talk(session, "db/portforward?ports=3306", V4, [(b"", 1, b"does not simulate")])
        async with session.ws_connect(f"{PODS}?watch=1") as socket:
            assert (await socket.receive_json(timeout=120))["type"] == "ADDED"


asyncio.run(main())

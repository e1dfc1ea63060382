"""Takes one lock with redis-py or kazoo. The README has the arguments and the commands."""

import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Callable, Optional, Protocol

from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss, SessionExpiredError
from kazoo.retry import RetryFailedError
from redis import Redis
from redis.exceptions import LockNotOwnedError


class Lock(Protocol):
    def acquire(self) -> bool: ...

    def release(self) -> Optional[bool]: ...


def connect(kind: str, address: str, name: str, ttl: float) -> Callable[[], Lock]:
    """Returns a function that makes the lock for one thread. `ttl` is in seconds."""
    if kind == "redis-py":
        redis = Redis.from_url(address)
        return lambda: redis.lock(name, timeout=ttl)
    zookeeper = KazooClient(address, timeout=ttl)
    zookeeper.start()
    return {
        "kazoo": lambda: zookeeper.Lock(name),
        "kazoo-patterns": lambda: zookeeper.Lock(name, extra_lock_patterns=["-lock-"]),
        "kazoo-read": lambda: zookeeper.ReadLock(name),
        "kazoo-write": lambda: zookeeper.WriteLock(name),
    }[kind]


def say(line: str) -> None:
    # One write, so that the lines of two threads do not mix.
    sys.stdout.write(line + "\n")
    sys.stdout.flush()


def count(lock: Lock, counter: Path, sections: int, rest: float) -> None:
    for _ in range(sections):
        asked = time.monotonic_ns()
        lock.acquire()
        start = time.monotonic_ns()
        found = int(counter.read_text() or -1)
        time.sleep(0.001)
        counter.write_text(str(found + 1))
        say(f"section {asked} {start} {time.monotonic_ns()} - {found}")
        lock.release()
        time.sleep(rest)


def main() -> None:
    kind, address, name, ttl = sys.argv[1:]
    new_lock = connect(kind, address, name, int(ttl) / 1000)
    lock = new_lock()
    say("ready")
    for line in sys.stdin:
        command, *args = line.split()
        if command == "acquire":
            lock.acquire()
            say(f"held {time.monotonic_ns()} -")
        elif command == "release":
            with suppress(LockNotOwnedError, ConnectionLoss, SessionExpiredError, RetryFailedError):
                lock.release()
            lock = new_lock()
            say("released")
        else:
            threads, sections, rest = map(int, args[1:])
            with ThreadPoolExecutor(threads) as pool:
                runs = [pool.submit(count, new_lock(), Path(args[0]), sections, rest / 1000) for _ in range(threads)]
            for run in runs:
                run.result()
            say("counted")


main()

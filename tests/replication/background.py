"""A client that runs beside a test."""

import threading

import psycopg2

from servers import wait_until


class BackgroundClient:
    """Calls `action` repeatedly on a thread, for the duration of a `with` block.

    Database errors for which `is_expected` returns true are ignored. Any other exception fails the test.
    """

    def __init__(self, action, is_expected):
        self.successes = 0
        self._failure = None
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._run, args=(action, is_expected), daemon=True)

    def _run(self, action, is_expected):
        while not self._failure and not self._stopped.wait(0.03):
            try:
                action()
                self.successes += 1
            except Exception as error:
                if not (isinstance(error, psycopg2.Error) and is_expected(error)):
                    self._failure = error

    def await_success(self):
        """Waits until `action` has succeeded once more."""
        before = self.successes
        wait_until(lambda: self._failure or self.successes > before, "the background client")
        if self._failure:
            raise self._failure

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, failed, *_):
        self._stopped.set()
        if not failed:
            self._thread.join()
        if self._failure:
            raise self._failure

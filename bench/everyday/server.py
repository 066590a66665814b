"""A libpq connection to a server whose CPU time can be read."""
import ctypes
import sys
import time

libpq = ctypes.CDLL("libpq.so.5")
libpq.PQconnectdb.restype = libpq.PQexec.restype = ctypes.c_void_p
libpq.PQresultErrorMessage.restype = libpq.PQgetvalue.restype = ctypes.c_char_p


class Server:
    def __init__(self, conninfo, pid=None):
        """`pid` is the process whose CPU time counts; by default, the backend of the connection."""
        self.connection = ctypes.c_void_p(libpq.PQconnectdb(f"{conninfo} user=postgres".encode()))
        self.clock = ctypes.c_int()
        ctypes.CDLL(None).clock_getcpuclockid(int(pid or libpq.PQbackendPID(self.connection)), ctypes.byref(self.clock))

    def execute(self, sql, read):
        result = ctypes.c_void_p(libpq.PQexec(self.connection, sql.encode()))
        if message := libpq.PQresultErrorMessage(result):
            sys.exit(f"{sql}\n{message.decode()}")
        value = read(result)
        libpq.PQclear(result)
        return value

    def run(self, sql):
        """Returns the number of rows of the last statement."""
        return self.execute(sql, libpq.PQntuples)

    def rows(self, sql):
        """Returns the rows of the last statement, as lists of strings."""
        return self.execute(sql, lambda result: [
            [libpq.PQgetvalue(result, row, column).decode() for column in range(libpq.PQnfields(result))]
            for row in range(libpq.PQntuples(result))])

    def cpu_micros(self):
        return time.clock_gettime_ns(self.clock.value) / 1000

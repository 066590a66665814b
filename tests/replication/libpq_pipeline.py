"""libpq's pipeline mode, which psycopg2 lacks."""
import ctypes

_libpq = ctypes.CDLL("libpq.so.5")
_libpq.PQgetResult.restype = ctypes.c_void_p
_libpq.PQgetvalue.restype = _libpq.PQresultErrorField.restype = _libpq.PQcmdStatus.restype = ctypes.c_char_p
_FATAL_ERROR, _SYNC, _ABORTED = 7, 10, 11


def _outcome(result):
    if _libpq.PQresultStatus(result) == _FATAL_ERROR:
        return (_libpq.PQresultErrorField(result, ord("C")) or b"connection lost").decode()
    rows = [tuple(_libpq.PQgetvalue(result, row, column).decode() for column in range(_libpq.PQnfields(result)))
            for row in range(_libpq.PQntuples(result))]
    return _libpq.PQcmdStatus(result).decode(), rows


def run_pipeline(connection, executions):
    """Sends (statement, parameters) pairs and one Sync on a psycopg2 connection, and then reads the results.

    Returns a (command tag, rows) pair for each execution, up to the SQLSTATE of the first that fails.
    """
    handle = ctypes.c_void_p(connection.pgconn_ptr)
    assert _libpq.PQenterPipelineMode(handle)
    for statement, parameters in executions:
        values = (ctypes.c_char_p * len(parameters))(*(None if each is None else str(each).encode() for each in parameters))
        assert _libpq.PQsendQueryParams(handle, statement.encode(), len(parameters), None, values, None, None, 0)
    assert _libpq.PQpipelineSync(handle)
    outcomes, status = [], None
    while status != _SYNC and _libpq.PQstatus(handle) == 0:
        if result := ctypes.c_void_p(_libpq.PQgetResult(handle)):
            if (status := _libpq.PQresultStatus(result)) not in (_SYNC, _ABORTED):
                outcomes.append(_outcome(result))
            _libpq.PQclear(result)
    assert _libpq.PQexitPipelineMode(handle), outcomes
    return outcomes

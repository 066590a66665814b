SET timezone = 'UTC';
CREATE EXTENSION timescaledb;
CREATE TABLE reading (at timestamptz, room text, celsius numeric(4, 1), PRIMARY KEY (room, at));
SELECT create_hypertable('reading', by_range('at', interval '1 day'));

CREATE MATERIALIZED VIEW hourly WITH (timescaledb.continuous) AS
    SELECT time_bucket('1 hour', at) AS hour, room, avg(celsius) AS celsius FROM reading GROUP BY 1, 2;

-- One reading a minute. The sensor in the attic fails for two days.
INSERT INTO reading
    SELECT current_date - 14 + minute * interval '1 minute', room, mean - swing * cos(minute * pi() / 720) + minute / 9000.0 + random()
    FROM generate_series(0, 14 * 1440 - 1) minute, (VALUES ('attic', 25, 3), ('office', 18, 1.5), ('cellar', 11, 0.3)) v (room, mean, swing)
    WHERE room <> 'attic' OR minute NOT BETWEEN 7500 AND 10700;
CALL refresh_continuous_aggregate('hourly', NULL, NULL);

-- Draws the hourly means as SVG: two pixels an hour, and ten a degree.
SET timezone = 'UTC';
WITH filled AS (
    SELECT room, time_bucket_gapfill('1 hour', hour, current_date - 14, current_date) AS hour,
           avg(celsius) AS measured, interpolate(avg(celsius)::float8) AS celsius
    FROM hourly GROUP BY 1, 2
), point AS (
    SELECT room, measured, 50 + extract(epoch FROM hour - (current_date - 14))::int / 1800 AS x, round(380 - 10 * celsius) AS y
    FROM filled
), line AS (
    SELECT room, avg(y) AS y, (ARRAY['#c2410c', '#1d4ed8', '#15803d'])[row_number() OVER (ORDER BY room)] AS color,
           string_agg(x || ',' || y, ' ' ORDER BY x) FILTER (WHERE measured IS NULL) AS gap,
           string_agg(CASE WHEN measured IS NULL OR x = 50 THEN 'M' ELSE 'L' END || x || ',' || y, '' ORDER BY x) AS path
    FROM point GROUP BY room
)
SELECT concat_ws(E'\n',
    '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 790 330" font-family="sans-serif" font-size="13">',
    '<rect width="790" height="330" fill="white"/><text x="50" y="20" font-weight="bold">Hourly mean temperature</text>',
    (SELECT format('<rect x="50" y="30" width="%s" height="270" fill="#eef2f7"/><text x="56" y="46">cold tier</text>', 48 * count(*))
     FROM aerolith.cold_partitions()),
    (SELECT string_agg(format('<path d="M50,%1$s h672" stroke="#ccc"/><text x="8" y="%1$s" dy="4">%2$s °C</text>', 380 - 10 * c, c), '')
     FROM generate_series(10, 30, 5) c),
    (SELECT string_agg(format('<text x="%s" y="318" text-anchor="middle">day %s</text>', 26 + 48 * d, d), '') FROM generate_series(1, 14, 2) d),
    string_agg(format('<g stroke="%1$s" fill="none"><path d="%2$s"/><polyline points="%3$s" stroke-dasharray="3"/></g>'
                      '<text x="730" y="%4$s" fill="%1$s">%5$s</text>', color, path, gap, round(y), room), E'\n'),
    '</svg>')
FROM line;

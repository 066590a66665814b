# Counts the rows that satisfy a condition. Returns NULL unless the plan uses an index whose name starts with by_.
statement ok
CREATE FUNCTION indexed_count(relation text, condition text) RETURNS bigint LANGUAGE plpgsql SET enable_seqscan = off AS $$
  DECLARE query text := format('SELECT count(*) FROM %s WHERE %s', relation, condition); line text; n bigint;
  BEGIN
    FOR line IN EXECUTE 'EXPLAIN ' || query LOOP
      IF line LIKE '% by\_%' THEN EXECUTE query INTO n; END IF;
    END LOOP;
    RETURN n;
  END $$

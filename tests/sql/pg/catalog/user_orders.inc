# Types with user-defined orders: integers by magnitude, fractions by value, and json by its member "k".
statement ok
CREATE PROCEDURE define_class(name text, type text, key text, mark text, kind text) LANGUAGE plpgsql AS $$
DECLARE ops text := ''; op text; n int := 0;
BEGIN
  EXECUTE format('CREATE FUNCTION %s_key(v %s) RETURNS numeric IMMUTABLE STRICT RETURN %s', name, type, key);
  EXECUTE format('CREATE FUNCTION %1$s_cmp(%2$s, %2$s) RETURNS int IMMUTABLE STRICT RETURN sign(%1$s_key($1) - %1$s_key($2))', name, type);
  EXECUTE format('CREATE FUNCTION %1$s_hash(%2$s) RETURNS int IMMUTABLE STRICT RETURN %1$s_key($1)', name, type);
  EXECUTE format('CREATE FUNCTION %1$s_hash(%2$s, int8) RETURNS int8 IMMUTABLE STRICT RETURN %1$s_key($1)', name, type);
  FOREACH op IN ARRAY '{<,<=,=,>=,>}'::text[] LOOP
    n := n + 1;
    EXECUTE format('CREATE FUNCTION %1$s_%3$s(%2$s, %2$s) RETURNS bool IMMUTABLE STRICT RETURN %1$s_cmp($1, $2) %4$s 0', name, type, n, op);
    EXECUTE format('CREATE OPERATOR %4$s (leftarg = %2$s, rightarg = %2$s, function = %1$s_%3$s)', name, type, n, mark || op);
    ops := ops || format('OPERATOR %s %s, ', n, mark || op);
  END LOOP;
  EXECUTE format('CREATE OPERATOR CLASS %1$s_ops %3$s FOR TYPE %2$s USING btree AS %4$s FUNCTION 1 %1$s_cmp(%2$s, %2$s)', name, type, kind, ops);
  EXECUTE format('CREATE OPERATOR CLASS %1$s_ops %3$s FOR TYPE %2$s USING hash
                  AS OPERATOR 1 %4$s=, FUNCTION 1 %1$s_hash(%2$s), FUNCTION 2 %1$s_hash(%2$s, int8)', name, type, kind, mark);
END $$;
CREATE TYPE fraction AS (n int, d int);
CALL define_class('abs', 'int', 'abs(v)', '|', '');
CALL define_class('fraction', 'fraction', '(v).n::numeric / coalesce((v).d, 1)', '', 'DEFAULT');
CALL define_class('k', 'json', $$(v->>'k')::int$$, '|', '');
CREATE TYPE absrange AS RANGE (subtype = int, subtype_opclass = abs_ops);
CREATE TYPE nestedrange AS RANGE (subtype = absrange);
CREATE TYPE fractionrange AS RANGE (subtype = fraction);
CREATE TYPE jsonrange AS RANGE (subtype = json, subtype_opclass = k_ops)

#include <doctest/doctest.h>

#include "parser/parser.h"

namespace aerolith {
namespace {

std::string normalized(std::string_view sql) {
    const RawStatement raw = Parser().parse(sql).value().back();
    return raw.shape.normalize(
        sql.substr(static_cast<std::size_t>(raw.begin), static_cast<std::size_t>(raw.length)));
}

std::uint64_t fingerprint_of(std::string_view sql) {
    return Parser().parse(sql).value().back().shape.fingerprint;
}

TEST_CASE("constants become parameters, as pg_stat_statements shows them") {
    CHECK(
        normalized("SELECT 0; SELECT a - 1, -2.5, 'x' FROM t WHERE b = $1 AND c = true LIMIT 5") ==
        "SELECT a - $2, $3, $4 FROM t WHERE b = $1 AND c = $5 LIMIT $6");
    CHECK(normalized(
              "SELECT a::varchar(10), NULL FROM t WHERE a IS NULL GROUP BY 1 ORDER BY 2, 1 + a") ==
          "SELECT a::varchar(10), $1 FROM t WHERE a IS NULL GROUP BY 1 ORDER BY 2, $2 + a");
    CHECK(normalized(
              "SELECT E'\\n', $x$a$x$, U&'a', N'a', B'1', X'f', 'a'\n'b', date '2020-01-01'") ==
          "SELECT $1, $2, $3, N$4, $5, $6, $7, date $8");
}

TEST_CASE("no string is left of a statement, however long") {
    CHECK(normalized("ALTER ROLE ann PASSWORD 'secret' CONNECTION LIMIT 5") ==
          "ALTER ROLE ann PASSWORD $1 CONNECTION LIMIT 5");
    CHECK(normalized("SELECT '" + std::string(9000, 's') + "', 'secret'") == "SELECT $1");
}

TEST_CASE("fingerprints tell statements apart by all but their constants") {
    const std::uint64_t usual = fingerprint_of("SELECT a FROM t WHERE b = 1 ORDER BY 1");
    CHECK(usual == fingerprint_of("select A /* c */ from T where b=-7.5 order by 1"));
    CHECK(usual == fingerprint_of("SELECT a FROM t WHERE b = $1 ORDER BY 1"));
    CHECK(usual != fingerprint_of("SELECT a FROM t WHERE b = 1 ORDER BY 2"));
    CHECK(usual != fingerprint_of("SELECT a FROM t WHERE b < 1 ORDER BY 1"));
    CHECK(usual != fingerprint_of("SELECT a FROM u WHERE b = 1 ORDER BY 1"));
    CHECK(fingerprint_of("SELECT \"A\"") != fingerprint_of("SELECT \"a\""));
}

}  // namespace
}  // namespace aerolith

#include "index_source.h"

#include <fmt/format.h>

#include "path_source.h"

namespace aerolith::testing {
namespace {

constexpr std::string_view kIndexes[] = {"(doc)",
                                         "(doc jsonb_path_ops)",
                                         "(numbers, words)",
                                         "(lexemes)",
                                         "((doc -> 'a'))",
                                         "(to_tsvector('simple', note), numbers)",
                                         "(note gin_trgm_ops)",
                                         "(words) WHERE n > 4"};

}  // namespace

IndexSource::Table IndexSource::table(unsigned seed, bool is_ours) {
    const Table tables[] = {{"int", "PRIMARY KEY", ""},
                            {"int", "UNIQUE", ""},
                            {"text", "PRIMARY KEY", ""},
                            {"bigint", "PRIMARY KEY", "WITH (sharding = 'hash', shards = 3)"},
                            {"numeric", "PRIMARY KEY", "WITH (replicas = 1)"},
                            {"int", "", ""}};
    Table table = tables[seed % std::size(tables)];
    if (!is_ours) table.options.clear();
    return table;
}

std::string IndexSource::one(const Shapes& shapes) {
    const std::string& shape = choices_.one_of(shapes);
    std::string text;
    for (std::size_t at = 0; at < shape.size(); ++at)
        text += shape[at] == '%' ? part(shape[++at]) : shape.substr(at, 1);
    return text;
}

std::string IndexSource::several(const Shapes& shapes, std::uint32_t most,
                                 const std::string& between) {
    std::string text;
    for (auto count = choices_.below(most + 1); count > 0; --count)
        text += (text.empty() ? "" : between) + one(shapes);
    return text;
}

std::string IndexSource::part(char kind) {
    const bool is_deep = std::string_view("cqf").find(kind) != std::string::npos && ++operands_ > 6;
    switch (kind) {
        case '%':
            return "%";
        case 'n':
            return std::to_string(choices_.below(10));
        case 'i':
            return std::to_string(choices_.below(2000));
        case 'K':
            return table_.key_type;
        case 'w':
            return one(
                {"a", "b", "c", "iron", "ironic", "sky", "w%n", std::string(70, 'x') + "%n"});
        case 'k':
            return one({"a", "b", "c"});
        case 's':
            return one({"1", "1.0", "0", "2", "1.50", "10", "true", "null", "\"a\"", "\"b\""});
        case 'D':
            return PathSource(choices_).document(2);
        case 'd':
            return one({"%D", "{\"%k\": %s}", "{\"%k\": [%s, %s]}", "{\"a\": %D, \"b\": %D}",
                        "{\"%k\": {\"%k\": %s}}", "[{\"%k\": %s}, %s]"});
        case 'N':
            return "'{" + several({"%n", "%n", "%n", "%i", "NULL"}, 3, ",") + "}'::int[]";
        case 'W':
            return "'{" + several({"%w", "%w", "%w", "NULL"}, 3, ",") + "}'::text[]";
        case 'v':
            return several({"%w", "%w:1", "%w:2A", "%w:1,3B", "%w:1%n,2%nC", "%w:4,5,6"}, 5, " ");
        case 'r':  // a row without its key
            return one({"%n, '%d'::jsonb, %N, %W, '%v'::tsvector, '%w %w %w'",
                        "%n, '%d'::jsonb, %N, %W, '%v'::tsvector, '%w'",
                        "%n, '%d'::jsonb, %N, %W, '%v'::tsvector, ''",
                        "%n, NULL::jsonb, NULL::int[], %W, NULL::tsvector, NULL"});
        case 'u':
            return one({"doc = '%d'", "doc = doc || '%d'", "numbers = %N", "words = words[2:]",
                        "numbers = numbers || %n", "words = %W, lexemes = '%v'", "n = %n",
                        "note = '%w %w'", "doc = NULL, lexemes = NULL", "id = (%i)::%K",
                        "lexemes = strip(lexemes)"});
        case 'q':
            return is_deep ? one({"%w"})
                           : one({"%w", "%w", "%w:A", "%w:*", "w:*", "!%q", "%q & %q", "(%q | %q)",
                                  "%q <-> %q"});
        case 'a':
            return several({".%k", ".%k", ".%k", "[*]", "[0]", ".*", ".**", ".type()"}, 2, "");
        case 'f':
            return is_deep
                       ? one({"@ == %s"})
                       : one({"@%a == %s", "%s == @%a", "$%a == %s", "@%a != %s", "!(%f)",
                              "%f && %f", "(%f || %f)", "exists(@%a ? (%f))", "(%f) is unknown"});
        case 'L':
            return several({"%w", "%%", "%%", "_", " ", "ron", "IR", "\\s", "ky"}, 4, "");
        case 'R':
            return several({"%w", "ron", "IRO", "(%w|sky)", "(iro)+", "(nic)?", " ", ".", "[iI]",
                            "^", "$", "\\m", "[a-k]", "(?!x)", "(sk|)y*"},
                           4, "");
        case 'm':
            return one({"", "", "strict "});
        case 'j':
            return one({"doc", "doc", "(doc -> 'a')"});
        case 'o':
            return one({"@>", "&&", "<@", "="});
        default:
            if (!is_deep && choices_.happens(25))
                return one({"%c AND %c", "(%c OR %c)", "%c AND n > 4", "%c AND NOT %c",
                            "(%c OR n = %n)", "(id < (%i)::%K AND %c OR note > '%w')"});
            return one({"%j @> '%d'",
                        "'%d' <@ %j",
                        "%j ? '%k'",
                        "%j ?| %W",
                        "%j ?& %W",
                        "%j @> ANY (ARRAY['%d', NULL, '%d']::jsonb[])",
                        "%j @? '%m$%a ? (%f)%a'",
                        "%j @@ '%m$%a == %s'",
                        "%j @@ '%mexists($%a ? (%f)) || $%a == %s'",
                        "numbers %o %N",
                        "%N %o numbers",
                        "words %o %W",
                        "words %o %W AND n > 4",
                        "lexemes @@ '%q'",
                        "note LIKE '%L'",
                        "note ILIKE '%%%L%%'",
                        "note = '%w'",
                        "note ~ '%R'",
                        "note ~* '%R'",
                        "'%q'::tsquery @@ lexemes",
                        "to_tsvector('simple', note) @@ '%q'"});
    }
}

std::string IndexSource::index(std::size_t number, const std::string& how) {
    return fmt::format("CREATE INDEX {} terms_{} ON t USING gin {}", how, number, kIndexes[number]);
}

std::vector<std::string> IndexSource::set_up() {
    std::vector<std::string> statements = {
        "DROP TABLE IF EXISTS t", "CREATE EXTENSION IF NOT EXISTS pg_trgm",
        fmt::format("CREATE TABLE t (id {} {}, n int, doc jsonb, numbers int[], words text[], "
                    "lexemes tsvector, note text) {}",
                    table_.key_type, table_.key_constraint, table_.options)};
    std::string rows;
    for (int id = 0; id < 300; ++id)
        rows += fmt::format("{}({}, {})", id ? ", " : "", id, part('r'));
    // For conditions that several indexes serve together.
    statements.insert(statements.end(),
                      {"CREATE INDEX ON t (n)", "CREATE INDEX ON t (note DESC, n)"});
    for (std::size_t number = 0; number < std::size(kIndexes); ++number)
        statements.push_back(index(number, ""));
    // Some indexes are there before the rows.
    statements.insert(statements.end() - choices_.below(std::size(kIndexes) + 1),
                      "INSERT INTO t VALUES " + rows);
    return statements;
}

std::string IndexSource::change() {
    operands_ = 0;
    const std::size_t number = choices_.below(std::size(kIndexes));
    if (choices_.happens(10)) return index(number, one({"", "CONCURRENTLY"}));
    if (choices_.happens(12)) {
        const std::string name = fmt::format("terms_{}", number);
        return one({"DROP INDEX " + name, "REINDEX INDEX " + name, "REINDEX TABLE t",
                    "REINDEX INDEX CONCURRENTLY " + name, "VACUUM t", "ANALYZE t",
                    "ALTER TABLE t ALTER n TYPE int USING n + 0", "SET work_mem = '64kB'"});
    }
    if (choices_.happens(25))
        return one({"BEGIN", "BEGIN ISOLATION LEVEL REPEATABLE READ",
                    "BEGIN ISOLATION LEVEL SERIALIZABLE", "BEGIN; SAVEPOINT s", "ROLLBACK TO s",
                    "COMMIT", "COMMIT", "COMMIT", "ROLLBACK"});
    if (choices_.happens(1)) return "TRUNCATE t";
    const std::string updates = table_.key_constraint.empty()
                                    ? ""
                                    : " ON CONFLICT (id) DO UPDATE SET doc = excluded.doc, "
                                      "numbers = excluded.numbers, note = excluded.note";
    return one(
        {"INSERT INTO t VALUES (%i, %r)" + updates,
         "INSERT INTO t SELECT g + %i, %r FROM generate_series(1, %n00) g "
         "ON CONFLICT DO NOTHING",
         "INSERT INTO t SELECT (id::int + %i)::%K, n, doc, numbers || %i, words, lexemes, "
         "note FROM t WHERE n = %n LIMIT 300 ON CONFLICT DO NOTHING",
         "UPDATE t SET %u WHERE id = (%i)::%K", "UPDATE t SET %u WHERE id::int %% 37 = %n",
         "UPDATE t SET %u WHERE %c AND id::int %% 5 = 0",
         "DELETE FROM t WHERE id::int %% 11 = %n OR id::int > 2500",
         "DELETE FROM t WHERE %c AND n = %n",
         "MERGE INTO t USING (SELECT (g * 1%n)::%K k FROM generate_series(1, 20) g) s ON id = k "
         "WHEN MATCHED AND n = %n THEN DELETE WHEN MATCHED THEN UPDATE SET %u "
         "WHEN NOT MATCHED THEN INSERT VALUES (k, %r)"});
}

IndexSource::Search IndexSource::search() {
    operands_ = 0;
    if (choices_.happens(25)) {
        const std::string document = one({"lexemes", "lexemes", "to_tsvector('simple', note)"});
        const bool is_joined = choices_.happens(30);
        const std::string query = is_joined ? "q" : one({"'%q'", "'%k'", "'%k & %k'", "'%k | %w'"});
        return {is_joined ? one({"(VALUES ('%q'::tsquery), ('%k')) v (q), t"}) : "t",
                fmt::format("{} @@ {}{}", document, query, one({"", "", " AND n > 4", " AND %c"})),
                fmt::format("ts_rank({}, {}) DESC, id LIMIT {}", document, query,
                            one({"1", "%n", "%n OFFSET %n", "5%n"}))};
    }
    if (choices_.happens(80)) return {"t", part('c')};
    // The operands are not known before the scan runs.
    return {one({"(VALUES ('%d'::jsonb, %N, '%q'::tsquery), ('%d', %N, NULL)) v (d, a, q), t"}),
            one({"doc @> d", "numbers %o a", "lexemes @@ q", "to_tsvector('simple', note) @@ q"})};
}

}  // namespace aerolith::testing

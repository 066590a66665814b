// Parses a REST request and translates it into SQL. The first byte chooses the method, the path and the type of the
// body. Then come lines with the query string, a value for Prefer, Accept and Range, and the body. Bytes from 128 on
// stand for words of the syntax, which takes the place of a seed corpus.
#include "api/rest/statement.h"
#include "api/rest/text.h"

using namespace aerolith;
using namespace aerolith::api;

namespace {

constexpr std::string_view kWords[] = {"&select=",
                                       "&order=",
                                       "&limit=",
                                       "offset=",
                                       "&or=(",
                                       "and(",
                                       "not.",
                                       "&columns=",
                                       "&on_conflict=",
                                       "&a=eq.1",
                                       "a.eq.1",
                                       "in.(",
                                       "is.null",
                                       "like(any).",
                                       "wfts(",
                                       "cs.{",
                                       "t(*)",
                                       "t!inner(",
                                       "...b(",
                                       "count()",
                                       ".sum()",
                                       "::int",
                                       "->",
                                       "->>",
                                       ".desc",
                                       ".nullslast",
                                       "é",
                                       "9223372036854775807",
                                       "return=representation,",
                                       "return=headers-only,",
                                       "count=exact,",
                                       "missing=default,",
                                       "resolution=merge-duplicates,",
                                       "handling=strict,",
                                       "max-affected=",
                                       "*/*,",
                                       "text/csv",
                                       ";q=",
                                       "application/vnd.pgrst.object",
                                       "application/vnd.pgrst.plan;options=",
                                       "\n\n{\"a\":1}",
                                       "[{\"a\":1},{\"b\":[2]}]"};
constexpr const char* kMethods[] = {"GET", "GET", "HEAD", "POST", "POST", "PUT", "PATCH", "DELETE"};
constexpr const char* kTypes[] = {"", "text/csv", "application/x-www-form-urlencoded",
                                  "text/plain"};

/// A table t(a, b) whose column b references a, and a function f(a) that returns its rows.
struct Fixture {
    Fixture() {
        using Kind = schema::Relationship::Kind;
        schema::Table& table = profile.tables["t"];
        table.name = "t";
        table.columns = {{.name = "a", .type = &type},
                         {.name = "b", .type = &type, .has_default = true}};
        const schema::Columns a{&table.columns[0]}, b{&table.columns[1]};
        table.primary_key = a;
        table.has_unique_key = true;
        table.relationships = {{Kind::kManyToOne, &table, "k", true, b, a},
                               {Kind::kOneToMany, &table, "k", false, a, b}};
        profile.functions.emplace("f", schema::Function{.name = "f",
                                                        .parameters = {{"a", &type, true, true}},
                                                        .result = &type,
                                                        .result_table = &table,
                                                        .result_columns = table.columns,
                                                        .returns_set = true});
    }
    schema::DataType type{.name = "text"};
    schema::Schema profile;
};

/// Aborts if text from the request has escaped its quotes.
void check_quoting(std::string_view sql) {
    char quote = 0;
    int depth = 0;
    for (const char c : sql) {
        if (quote != 0)
            quote = c == quote ? '\0' : quote;
        else if (c == '"' || c == '\'')
            quote = c;
        else if ((depth += (c == '(') - (c == ')')) < 0 || c == ';' || c < ' ')
            std::abort();
    }
    if (quote != 0 || depth != 0) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static const Fixture kFixture;
    if (size == 0) return 0;
    std::string input;
    for (const std::uint8_t byte : std::span(data + 1, size - 1)) {
        if (byte < 128)
            input += static_cast<char>(byte);
        else
            input += kWords[byte % std::size(kWords)];
    }
    const auto [query, tail] = rest::split_once(input, '\n');
    const auto [header, body] = rest::split_once(tail, '\n');
    Request request{.method = kMethods[data[0] & 7], .segments = {"t"}};
    if (data[0] & 8) request.segments = {"rpc", "f"};
    for (const std::string_view parameter : rest::split_list(query, '&'))
        request.query.emplace_back(rest::split_once(parameter, '='));
    request.headers.emplace_back("content-type", kTypes[data[0] >> 4 & 3]);
    request.headers.emplace_back(data[0] & 64 ? "accept" : "range", header);
    request.headers.emplace_back("prefer", header);

    const Result<rest::Operation> operation =
        rest::resolve_operation(request, body, kFixture.profile);
    if (!operation.ok()) return 0;
    if (const auto statement = rest::build_statement(*operation, {}))
        check_quoting(statement->sql.text());
    return 0;
}

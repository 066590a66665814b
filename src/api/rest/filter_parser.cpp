#include "api/rest/filter_parser.h"

#include <algorithm>

#include "api/rest/scanner.h"
#include "api/rest/text.h"

namespace aerolith::api::rest {
namespace {

using OperatorKind = FilterOperator::Kind;

constexpr FilterOperator kFilterOperators[] = {
    {"eq", " = ", OperatorKind::kQuantifiable},
    {"neq", " <> ", OperatorKind::kQuantifiable},
    {"gt", " > ", OperatorKind::kQuantifiable},
    {"gte", " >= ", OperatorKind::kQuantifiable},
    {"lt", " < ", OperatorKind::kQuantifiable},
    {"lte", " <= ", OperatorKind::kQuantifiable},
    {"match", " ~ ", OperatorKind::kQuantifiable},
    {"imatch", " ~* ", OperatorKind::kQuantifiable},
    {"like", " LIKE ", OperatorKind::kLike},
    {"ilike", " ILIKE ", OperatorKind::kLike},
    {"in", " = ANY ", OperatorKind::kIn},
    {"isdistinct", " IS DISTINCT FROM "},
    {"cs", " @> "},
    {"cd", " <@ "},
    {"ov", " && "},
    {"sl", " << "},
    {"sr", " >> "},
    {"nxr", " &< "},
    {"nxl", " &> "},
    {"adj", " -|- "},
    {"fts", "pg_catalog.to_tsquery", OperatorKind::kTextSearch},
    {"plfts", "pg_catalog.plainto_tsquery", OperatorKind::kTextSearch},
    {"phfts", "pg_catalog.phraseto_tsquery", OperatorKind::kTextSearch},
    {"wfts", "pg_catalog.websearch_to_tsquery", OperatorKind::kTextSearch},
};

constexpr FilterOperator kIsTests[] = {
    {"null", " IS NULL", OperatorKind::kIs},       {"not_null", " IS NOT NULL", OperatorKind::kIs},
    {"true", " IS TRUE", OperatorKind::kIs},       {"false", " IS FALSE", OperatorKind::kIs},
    {"unknown", " IS UNKNOWN", OperatorKind::kIs},
};

Result<const FilterOperator*> read_operator(Scanner& in, std::span<const FilterOperator> known,
                                            std::string_view expected) {
    const Scanner start = in;
    // Operators are case-sensitive, so that a function argument such as "Lt. Dan" is not a filter.
    std::string name(in.take_until(".(,)"));
    if (known.front().kind == OperatorKind::kIs) name = with_ascii_lower(trimmed(name));
    const auto found = std::ranges::find(known, std::string_view(name), &FilterOperator::name);
    if (found == known.end()) return start.unexpected(expected);
    return &*found;
}

/// Reads a value in a list. Quotes are syntax only if they enclose the whole value.
std::string read_element(Scanner& in) {
    Scanner ahead = in;
    std::optional<std::string> value = ahead.quoted();
    ahead.skip_spaces();
    if (!value || !(ahead.remaining().starts_with(',') || ahead.remaining().starts_with(')')))
        return std::string(in.take_until(",)"));
    in = ahead;
    return std::move(*value);
}

/// Reads a value in a logic tree, where an array or JSON object in braces needs no quotes.
std::string read_tree_value(Scanner& in) {
    if (!in.remaining().starts_with('{')) return read_element(in);
    Scanner ahead = in;
    for (int depth = 0; !ahead.remaining().empty();) {
        if (ahead.quoted()) continue;
        const char c = ahead.take(1)[0];
        if (c == '"') break;
        depth += (c == '{') - (c == '}');
        if (depth == 0) break;
    }
    return std::string(in.take(in.remaining().size() - ahead.remaining().size()));
}

/// Reads "(a,b)" and returns it as an array constant.
Result<std::string> read_list(Scanner& in) {
    TRY(in.expect("("));
    if (in.accept(")")) return "{}";
    std::string array = "{";
    do {
        array += quoted_element(read_element(in)) + ',';
    } while (in.accept(","));
    TRY(in.expect(")"));
    array.back() = '}';
    return array;
}

Result<std::string> read_modifier(Scanner& in, OperatorKind kind) {
    if (kind == OperatorKind::kQuantifiable || kind == OperatorKind::kLike)
        return in.accept("(any)") ? "any" : in.accept("(all)") ? "all" : "";
    if (kind != OperatorKind::kTextSearch || !in.accept("(")) return "";
    std::string configuration = TRY(in.name());
    TRY(in.expect(")"));
    return configuration;
}

Result<Condition> read_comparison(Scanner& in, bool is_in_tree) {
    Condition result;
    result.is_negated = in.accept("not.");
    if (in.accept("is.")) {
        result.comparison =
            TRY(read_operator(in, kIsTests, "null, not_null, true, false or unknown"));
        return result;
    }
    result.comparison =
        TRY(read_operator(in, kFilterOperators, "\"not\" or operator (eq, gt, ...)"));
    const OperatorKind kind = result.comparison->kind;
    result.modifier = TRY(read_modifier(in, kind));
    TRY(in.expect("."));
    if (kind == OperatorKind::kIn)
        result.value = TRY(read_list(in));
    else
        result.value = is_in_tree ? read_tree_value(in) : std::string(in.take(SIZE_MAX));
    if (kind == OperatorKind::kLike) std::ranges::replace(result.value, '*', '%');
    return result;
}

Result<std::vector<Condition>> read_operands(Scanner& in, std::size_t depth);

Result<Condition> read_operand(Scanner& in, std::size_t depth) {
    Scanner ahead = in;
    Condition result;
    result.is_negated = ahead.accept("not.");
    result.is_disjunction = ahead.accept("or");
    if ((result.is_disjunction || ahead.accept("and")) && Scanner(ahead).accept("(")) {
        in = ahead;
        result.operands = TRY(read_operands(in, depth + 1));
        return result;
    }
    Field field = TRY(in.field());
    TRY(in.expect("."));
    result = TRY(read_comparison(in, true));
    result.field = std::move(field);
    return result;
}

Result<std::vector<Condition>> read_operands(Scanner& in, std::size_t depth) {
    TRY(in.check_depth(depth));
    TRY(in.expect("("));
    std::vector<Condition> operands;
    do {
        operands.push_back(TRY(read_operand(in, depth)));
    } while (in.accept(","));
    TRY(in.expect(")"));
    return operands;
}

}  // namespace

Result<Condition> parse_filter(std::string_view text) {
    Scanner in("filter", text);
    Condition condition = TRY(read_comparison(in, false));
    TRY(in.expect_end());
    return condition;
}

Result<std::vector<Condition>> parse_logic_tree(std::string_view text) {
    Scanner in("logic tree", text);
    std::vector<Condition> operands = TRY(read_operands(in, 1));
    TRY(in.expect_end());
    return operands;
}

}  // namespace aerolith::api::rest

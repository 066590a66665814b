// The functions, operators and operator classes of ltree.
#include <fmt/ranges.h>

#include "common/stop_point.h"
#include "extensions/ltree/patterns.h"
#include "extensions/support/query_types.h"
#include "functions/text/text_functions.h"
#include "types/behaviours.h"
#include "types/text/database_encoding.h"

namespace aerolith {
namespace ltree {
namespace {

std::int64_t extended_path_hash(std::string_view path, std::int64_t seed) {
    std::uint64_t hash = path.empty() ? 1 + static_cast<std::uint64_t>(seed) : 1;
    for (const std::string_view label : labels_of(path)) {
        std::string buffer;
        hash = hash * 31 +
               static_cast<std::uint64_t>(hash_text_extended(database_bytes(label, buffer), seed));
    }
    return static_cast<std::int64_t>(hash);
}

std::int32_t path_hash(std::string_view path) {
    return static_cast<std::int32_t>(extended_path_hash(path, 0));
}

void describe_ltree(TypeInfo& type) {
    describe_text(type);
    describe_parsed_text<Path>(type);
    type.extended_hash = extended_path_hash;
}

std::int32_t level_count(std::string_view path) {
    return static_cast<std::int32_t>(std::ranges::count(path, '.')) + !path.empty();
}

Status between(std::string_view path, std::int32_t start, std::int32_t end, std::string& out) {
    const Labels labels = labels_of(path);
    if (start < 0 || start >= std::ssize(labels) || start > end)
        return Error(SqlState::kInvalidParameterValue, "invalid positions");
    out += fmt::to_string(
        fmt::join(labels.begin() + start, labels.begin() + std::min(end, level_count(path)), "."));
    return {};
}

Status subpath(std::string_view path, std::int32_t start, std::int32_t length, std::string& out) {
    const std::int32_t count = level_count(path);
    // As in PostgreSQL 15, an offset before the first label wraps around once more.
    for (int wraps = 0; wraps < 2 && start < 0; ++wraps) start += count;
    start = std::min(start, count);
    return between(path, start, length < 0 ? count + length : start + std::min(length, count), out);
}

Status tail(std::string_view path, std::int32_t start, std::string& out) {
    return subpath(path, start, INT32_MAX, out);
}

std::int32_t index_from(std::string_view path, std::string_view wanted, std::int32_t start) {
    const Labels labels = labels_of(path), part = labels_of(wanted);
    if (start < 0) start = std::max(0, start + level_count(path));
    for (; !part.empty() && start + std::ssize(part) <= std::ssize(labels); ++start) {
        stop_point();
        if (std::equal(part.begin(), part.end(), labels.begin() + start)) return start;
    }
    return -1;
}

std::int32_t first_index(std::string_view path, std::string_view wanted) {
    return index_from(path, wanted, 0);
}

Result<std::string_view> validated(std::string_view text) {
    return TRY(Path::parse(text)).text();
}

Status concatenate(std::string_view left, std::string_view right, std::string& out) {
    const auto count = static_cast<std::size_t>(level_count(TRY(validated(left))) +
                                                level_count(TRY(validated(right))));
    if (count > kMaxLevels)
        return error(SqlState::kProgramLimitExceeded,
                     "number of ltree levels ({}) exceeds the maximum allowed ({})", count,
                     kMaxLevels);
    out.append(left).append(left.empty() || right.empty() ? "" : ".").append(right);
    return {};
}

/// Returns the longest path that is a proper ancestor of all `paths`.
NullableBytes common_ancestor(const Labels& paths) {
    if (paths.empty() || std::ranges::count(paths, std::string_view()) > 0) return std::nullopt;
    std::string_view common = paths[0];
    for (std::string_view path : paths)
        common = {common.begin(), std::ranges::mismatch(common, path).in1};
    const std::size_t dot = common.rfind('.');
    return common.substr(0, dot == common.npos ? 0 : dot);
}

Result<NullableBytes> ancestor_of_array(std::string_view array) {
    return common_ancestor(TRY(elements_of(array)));
}

Result<Value> ancestor_of_arguments(EvalContext&, std::span<const Value> arguments) {
    Labels paths;
    for (const Value& argument : arguments) paths.push_back(argument.as<std::string_view>());
    const NullableBytes common = common_ancestor(paths);
    return common ? Value::of(arguments[0].type(), *common) : Value();
}

/// The kernels and the index query for one kind of condition of patterns.h.
template <class Condition>
struct Matching {
    static bool path(std::string_view value, const Condition& condition) {
        return condition.matches(value);
    }
    static Result<NullableBytes> find(std::string_view array, const Condition& condition) {
        for (std::string_view element : TRY(elements_of(array)))
            if (condition.matches(element)) return NullableBytes(element);
        return NullableBytes();
    }
    static Result<bool> any(std::string_view array, const Condition& condition) {
        return TRY(find(array, condition)).has_value();
    }
    static Result<NullableBytes> first(std::string_view array, std::string_view operand) {
        return find(array, TRY(Condition::parse(operand)));
    }
    static Result<TermQuery> terms(std::string_view operand) {
        return TRY(Condition::parse(operand)).terms();
    }
};

/// The names for one kind of condition. The functions for ltree[] have a leading underscore.
struct ConditionNames {
    std::string operand, op, commutator, function, commuted, extract;
};

template <class Condition>
void add_condition(const ConditionNames& names, BuiltInExtension& extension) {
    constexpr ScalarKernel kOfPath = test_with_parsed<Condition, Matching<Condition>::path>;
    constexpr ScalarKernel kOfArray = test_with_parsed<Condition, Matching<Condition>::any>;
    const auto add = [&](const std::string& name, std::string left, ScalarKernel kernel,
                         bool is_commuted) {
        std::string right = names.operand, op = names.op, other = names.commutator;
        if (is_commuted) {
            left.swap(right);
            op.swap(other);
        }
        extension.functions.push_back({fmt::format("{}({}, {}) -> bool", name, left, right),
                                       kernel,
                                       {{op, other}, {"^" + op, "^" + other}}});
    };
    add(names.function, "ltree", kOfPath, false);
    if (names.operand != "ltree") add(names.commuted, "ltree", commuted<kOfPath>, true);
    add("_" + names.function, "ltree[]", kOfArray, false);
    add("_" + names.commuted, "ltree[]", commuted<kOfArray>, true);
    if (names.extract.empty()) return;
    extension.functions.push_back(
        {fmt::format("{}(ltree[], {}) -> ltree", names.extract, names.operand),
         vectorise<Matching<Condition>::first>,
         {{"?" + names.op}}});
}

Status array_terms(std::string_view array, TermList& out) {
    for (std::string_view path : TRY(elements_of(array))) TRY(path_terms(path, out));
    return {};
}

template <class Condition>
constexpr TermOperator indexed(std::string_view function, std::size_t side) {
    return {kInvalidOid, side, Matching<Condition>::terms, function};
}

constexpr Oid kEquality = 3516;  // the operator that add_comparisons() uses
constexpr TermOperator kPathOperators[] = {
    {kEquality, 0, Matching<Path>::terms},
    {kEquality, 1, Matching<Path>::terms},
    indexed<AncestorOf>("ltree_isparent", 0),
    indexed<DescendantOf>("ltree_isparent", 1),
    indexed<DescendantOf>("ltree_risparent", 0),
    indexed<AncestorOf>("ltree_risparent", 1),
    indexed<Pattern>("ltq_regex", 0),
    indexed<Pattern>("ltq_rregex", 1),
    indexed<AnyPattern>("lt_q_regex", 0),
    indexed<AnyPattern>("lt_q_rregex", 1),
    indexed<WordQuery>("ltxtq_exec", 0),
    indexed<WordQuery>("ltxtq_rexec", 1),
};
constexpr TermOperator kArrayOperators[] = {
    indexed<AncestorOf>("_ltree_isparent", 0),
    indexed<AncestorOf>("_ltree_r_isparent", 1),
    indexed<DescendantOf>("_ltree_risparent", 0),
    indexed<DescendantOf>("_ltree_r_risparent", 1),
    indexed<Pattern>("_ltq_regex", 0),
    indexed<Pattern>("_ltq_rregex", 1),
    indexed<AnyPattern>("_lt_q_regex", 0),
    indexed<AnyPattern>("_lt_q_rregex", 1),
    indexed<WordQuery>("_ltxtq_exec", 0),
    indexed<WordQuery>("_ltxtq_rexec", 1),
};

}  // namespace
}  // namespace ltree

BuiltInExtension ltree_extension() {
    using namespace ltree;
    BuiltInExtension extension{"ltree", "1.2", extension_comment::ltree};
    extension.types = {{"ltree", describe_ltree},
                       {"lquery", describe_parsed_text<Pattern>},
                       {"ltxtquery", describe_parsed_text<WordQuery>}};
    extension.functions = {
        {"subltree(ltree, int4, int4) -> ltree", vectorise<between>},
        {"subpath(ltree, int4, int4) -> ltree", vectorise<subpath>},
        {"subpath(ltree, int4) -> ltree", vectorise<tail>},
        {"index(ltree, ltree) -> int4", vectorise<first_index>},
        {"index(ltree, ltree, int4) -> int4", vectorise<index_from>},
        {"nlevel(ltree) -> int4", vectorise<level_count>},
        {"ltree2text(ltree) -> text", vectorise<validated>},
        {"text2ltree(text) -> ltree", vectorise<validated>},
        {"lca(ltree[]) -> ltree", vectorise<ancestor_of_array>},
        {"ltree_addltree(ltree, ltree) -> ltree", vectorise<concatenate>, {{"||"}}},
        {"ltree_addtext(ltree, text) -> ltree", vectorise<concatenate>, {{"||"}}},
        {"ltree_textadd(text, ltree) -> ltree", vectorise<concatenate>, {{"||"}}},
        {"hash_ltree(ltree) -> int4", vectorise<path_hash>},
        {"hash_ltree_extended(ltree, int8) -> int8", vectorise<extended_path_hash>},
        {"ltree_send(ltree) -> bytea", send_kernel},
        {"lquery_send(lquery) -> bytea", send_kernel},
        {"ltxtq_send(ltxtquery) -> bytea", send_kernel},
    };
    for (Labels types(2, "ltree"); types.size() <= 8; types.emplace_back("ltree"))
        extension.functions.push_back({fmt::format("lca({}) -> ltree", fmt::join(types, ", ")),
                                       by_row<ancestor_of_arguments>});
    add_comparisons(extension, "ltree");
    add_condition<AncestorOf>(
        {"ltree", "@>", "<@", "ltree_isparent", "ltree_r_isparent", "_ltree_extract_isparent"},
        extension);
    add_condition<DescendantOf>(
        {"ltree", "<@", "@>", "ltree_risparent", "ltree_r_risparent", "_ltree_extract_risparent"},
        extension);
    add_condition<Pattern>({"lquery", "~", "~", "ltq_regex", "ltq_rregex", "_ltq_extract_regex"},
                           extension);
    add_condition<AnyPattern>({"lquery[]", "?", "?", "lt_q_regex", "lt_q_rregex", ""}, extension);
    add_condition<WordQuery>(
        {"ltxtquery", "@", "@", "ltxtq_exec", "ltxtq_rexec", "_ltxtq_extract_exec"}, extension);
    extension.operator_classes = {ordered_class("ltree_ops", "btree", "ltree"),
                                  {.name = "gist_ltree_ops",
                                   .terms = path_terms,
                                   .operators = kPathOperators,
                                   .method = "gist",
                                   .native_type = "ltree"},
                                  {.name = "gist__ltree_ops",
                                   .terms = array_terms,
                                   .operators = kArrayOperators,
                                   .method = "gist",
                                   .native_type = "ltree[]"}};
    return extension;
}

}  // namespace aerolith

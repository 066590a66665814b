// GIN operator classes for ordered types. A value has one term: the first kIndexedBytes of its key encoding, with one
// symbol (1 to 16) per half byte, then the symbol 0, then a hash (u64) if the key was cut. A range of values is then
// the union of at most 16 term prefixes per symbol.
#include "extensions/support/definitions.h"

namespace aerolith {
namespace btree_gin {
namespace {

constexpr std::size_t kIndexedBytes = 16;
constexpr char kMaxSymbol = 16;

std::string symbols_of(std::string_view key) {
    std::string symbols;
    for (char byte : key.substr(0, kIndexedBytes)) {
        symbols += static_cast<char>((byte >> 4 & 15) + 1);
        symbols += static_cast<char>((byte & 15) + 1);
    }
    return symbols;
}

std::string term_of(std::string_view key) {
    return symbols_of(key) +
           (key.size() < kIndexedBytes ? std::string(1, '\0') : hashed_term('\0', key));
}

Status key_terms(std::string_view key, TermList& out) {
    out.add(term_of(key));
    return {};
}

Result<TermQuery> equals(std::string_view key) {
    return TermQuery::of(term_of(key));
}

/// Includes the bound itself; the scan rechecks the condition.
template <bool is_above>
Result<TermQuery> beyond(std::string_view key) {
    const std::string symbols = symbols_of(key);
    TermQuery query{TermQuery::Kind::kPrefix, symbols};
    for (std::size_t at = 0; at < symbols.size(); ++at)
        for (char symbol = 0; symbol <= kMaxSymbol; ++symbol)
            if (is_above ? symbol > symbols[at] : symbol < symbols[at])
                query.allow({TermQuery::Kind::kPrefix, symbols.substr(0, at) + symbol});
    return query;
}

using Comparison = OperatorSpec::Kind;
constexpr TermOperator kOperators[] = {
    {.side = 0, .query = equals, .comparison = Comparison::kEqual},
    {.side = 1, .query = equals, .comparison = Comparison::kEqual},
    {.side = 0, .query = beyond<false>, .comparison = Comparison::kLess},
    {.side = 1, .query = beyond<true>, .comparison = Comparison::kLess},
    {.side = 0, .query = beyond<false>, .comparison = Comparison::kLessEqual},
    {.side = 1, .query = beyond<true>, .comparison = Comparison::kLessEqual},
    {.side = 0, .query = beyond<true>, .comparison = Comparison::kGreater},
    {.side = 1, .query = beyond<false>, .comparison = Comparison::kGreater},
    {.side = 0, .query = beyond<true>, .comparison = Comparison::kGreaterEqual},
    {.side = 1, .query = beyond<false>, .comparison = Comparison::kGreaterEqual},
};

/// varchar_ops precedes text_ops, which also accepts varchar.
constexpr std::string_view kClasses[] = {
    "int2_ops",     "int4_ops",      "int8_ops",        "float4_ops", "float8_ops", "money_ops",
    "oid_ops",      "timestamp_ops", "timestamptz_ops", "time_ops",   "timetz_ops", "date_ops",
    "interval_ops", "macaddr_ops",   "macaddr8_ops",    "inet_ops",   "cidr_ops",   "varchar_ops",
    "text_ops",     "char_ops",      "bytea_ops",       "bit_ops",    "varbit_ops", "numeric_ops",
    "enum_ops",     "uuid_ops",      "name_ops",        "bool_ops",   "bpchar_ops"};

}  // namespace
}  // namespace btree_gin

BuiltInExtension btree_gin_extension() {
    using namespace btree_gin;
    BuiltInExtension extension{"btree_gin", "1.3", extension_comment::btree_gin};
    for (std::string_view name : kClasses) {
        const Oid type =
            name == "enum_ops" ? kAnyEnum : built_in_type_named(name.substr(0, name.find('_')));
        extension.operator_classes.push_back({.name = name,
                                              .type = type,
                                              .terms = key_terms,
                                              .operators = kOperators,
                                              .uses_keys = true});
    }
    return extension;
}

}  // namespace aerolith

#include "session/run/query_cache.h"

#include <charconv>

#include "common/number_spelling.h"
#include "parser/backslash_quote.h"
#include "parser/literals.h"
#include "planner/bind/literal_parameters.h"
#include "session/run/prepare.h"
#include "session/state/session_context.h"
#include "session/state/statement_support.h"
#include "types/type_info.h"

namespace aerolith {

struct QueryCache::Entry {
    struct Parameter {
        std::size_t literal;  // its position in the pattern
        bool is_negated;
        Oid type = kInvalidOid;
    };

    std::string key;
    bool was_seen = false;
    bool takes_parameters = true;
    /// The literals of the last text that was parsed, and which of them have ever changed.
    std::vector<std::string> literals;
    std::vector<bool> varies;

    PreparedPtr prepared;
    RawStatement raw;
    std::string text;  // the text from which `raw` was parsed
    std::vector<Parameter> parameters;
    std::uint64_t settings_version = 0;
    /// The bytes of the tables without statistics when the plan was made.
    std::vector<std::pair<RelationPtr, double>> table_bytes;
};

namespace {

constexpr std::size_t kMaxEntries = 128;

Result<Value> literal_value(const QueryPattern::Literal& literal, bool is_negated, Oid type,
                            const FormatSettings& format) {
    using Kind = QueryPattern::Literal::Kind;
    const std::string_view token = literal.token;
    if (literal.kind == Kind::kString) return parse_typed(joined_string(token), {type}, format);
    std::int32_t number = 0;
    if (literal.kind == Kind::kInteger &&
        std::from_chars(token.begin(), token.end(), number).ptr == token.end())
        return Value::int4(is_negated ? -number : number);
    const std::string text =
        (is_negated ? "-" : "") + plain_decimal(token).value_or(std::string(token));
    ast::Constant constant;
    constant.type = ast::Constant::Type::kNumeric;
    constant.text = text;
    return constant_value(constant, format);
}

/// A query text never starts with a zero byte, so this key cannot collide with a pattern.
std::string unnamed_key(std::string_view sql, std::span<const Oid> types) {
    std::string key(1, '\0');
    (key += sql) += '\0';
    return key.append(reinterpret_cast<const char*>(types.data()), types.size_bytes());
}

}  // namespace

void QueryCache::clear() {
    entries_.clear();
    recency_.clear();
}

std::shared_ptr<QueryCache::Entry> QueryCache::touch(const std::string& key) {
    if (const auto found = entries_.find(key); found != entries_.end()) {
        recency_.splice(recency_.begin(), recency_, found->second);
        return recency_.front();
    }
    if (recency_.size() >= kMaxEntries) {
        entries_.erase(recency_.back()->key);
        recency_.pop_back();
    }
    recency_.push_front(std::make_shared<Entry>(Entry{key}));
    entries_.emplace(recency_.front()->key, recency_.begin());
    return recency_.front();
}

bool QueryCache::is_current(const Entry& entry) {
    constexpr double kMaxGrowth = 2, kNegligibleBytes = 16384;
    return entry.prepared && entry.prepared->is_reusable &&
           entry.settings_version == session_.settings().planning_version() &&
           std::ranges::all_of(entry.table_bytes, [&](const auto& known) {
               return session_.planned_bytes(*known.first) <=
                      known.second * kMaxGrowth + kNegligibleBytes;
           });
}

void QueryCache::keep(Entry& entry, const PreparedPtr& prepared) {
    entry.prepared = prepared;
    entry.raw = *prepared->raw;
    entry.text = prepared->text;
    entry.settings_version = session_.settings().planning_version();
    entry.table_bytes.clear();
    const bool only_inserts =
        prepared->kind == ast::StatementKind::kInsert && prepared->tables.size() == 1;
    for (const TableUse& use : prepared->tables)
        if (!only_inserts && use.table->has_rows() &&
            !session_.catalog().statistics_totals(use.table->oid))
            entry.table_bytes.emplace_back(use.table, session_.planned_bytes(*use.table));
}

std::optional<QueryCache::Lookup> QueryCache::look_up(std::string_view statement, Parser& parser) {
    const HotSettings& hot = session_.settings().hot();
    if (statement.size() > kMaxTextBytes || hot.strings_have_escapes || !hot.caches_queries ||
        may_have_backslash_quote(statement))
        return std::nullopt;
    std::optional<QueryPattern> pattern = parser.scan(statement);
    if (!pattern) return std::nullopt;
    Lookup lookup{std::move(*pattern)};
    lookup.entry = touch(lookup.pattern.key);
    const Entry& entry = *lookup.entry;
    if (!is_current(entry)) return lookup;
    auto parameter = entry.parameters.begin();
    for (std::size_t i = 0; i < entry.literals.size(); ++i) {
        if (parameter != entry.parameters.end() && parameter->literal == i)
            ++parameter;
        else if (entry.literals[i] != lookup.pattern.literals[i].token)
            return lookup;
    }
    lookup.raw = &entry.raw;
    lookup.raw_text = entry.text;
    return lookup;
}

Result<std::vector<Value>> QueryCache::parameter_values(const Lookup& lookup) {
    std::vector<Value> values;
    values.reserve(lookup.entry->parameters.size());
    const SessionEval::Away away = session_.away();
    for (const auto& [literal, is_negated, type] : lookup.entry->parameters) {
        values.push_back(TRY(
            literal_value(lookup.pattern.literals[literal], is_negated, type, session_.format())));
        if (values.back().type().oid != type)
            return Error(SqlState::kDatatypeMismatch,
                         "the type of a literal differs from that of the cached parameter");
    }
    return values;
}

PreparedPtr QueryCache::prepare_with_parameters(Lookup& lookup, const RawStatement& raw,
                                                std::string_view sql) {
    Entry& entry = *lookup.entry;
    LiteralParameters literals;
    for (std::size_t i = 0; i < entry.varies.size(); ++i) {
        if (!entry.varies[i]) continue;
        const auto begin = lookup.pattern.literals[i].token.data() - sql.data();
        const auto parsed = std::ranges::find(raw.literals, begin, &ParsedLiteral::begin);
        if (parsed == raw.literals.end()) return nullptr;
        const Result<Value> value = constant_value(*parsed->constant, session_.format());
        if (!value.ok()) return nullptr;
        literals.add(*parsed->constant, value->type().oid);
        entry.parameters.push_back({i, parsed->is_negated});
    }
    Result<PreparedPtr> prepared = planner_.prepare(raw, sql, literals.types(), false, &literals);
    if (!prepared.ok() || !(*prepared)->is_reusable) return nullptr;
    for (std::size_t i = 0; i < entry.parameters.size(); ++i)
        entry.parameters[i].type = (*prepared)->parameters[i];
    return std::move(*prepared);
}

Status QueryCache::fill_portal(Lookup& lookup, const RawStatement& raw, std::string_view sql,
                               Portal& portal) {
    Entry& entry = *lookup.entry;
    if (!lookup.raw) {
        const std::vector<QueryPattern::Literal>& literals = lookup.pattern.literals;
        entry.literals.resize(literals.size());
        entry.varies.resize(literals.size());
        for (std::size_t i = 0; i < literals.size(); ++i) {
            if (entry.was_seen && entry.literals[i] != literals[i].token) entry.varies[i] = true;
            entry.literals[i] = literals[i].token;
        }
        entry.prepared.reset();
        entry.parameters.clear();
        const bool tries_parameters =
            entry.takes_parameters && std::ranges::count(entry.varies, true) > 0;
        PreparedPtr prepared =
            tries_parameters ? prepare_with_parameters(lookup, raw, sql) : nullptr;
        if (!prepared) {
            entry.parameters.clear();
            LiteralParameters none;
            portal.statement = TRY(planner_.prepare(raw, sql, {}, false, &none));
            entry.takes_parameters &= !tries_parameters;
            // A pattern that occurs only once is not worth the memory of a plan.
            if (std::exchange(entry.was_seen, true) && portal.statement->is_reusable)
                keep(entry, portal.statement);
            return {};
        }
        keep(entry, prepared);
    }
    portal.statement = entry.prepared;
    Prepared& prepared = *portal.statement;
    prepared.text = sql;
    prepared.parse_again_at = &raw == lookup.raw ? 0 : raw.begin;
    if (prepared.is_reusable && !planner_.is_stale(prepared)) {
        if (Result<std::vector<Value>> values = parameter_values(lookup); values.ok()) {
            portal.parameters = std::move(*values);
            if (lookup.raw) NodeCounters::count(session_.parts().counters.reused_queries);
            return {};
        }
    }
    // Force the run to parse and bind the text itself, so that any error has the right position.
    prepared.catalog_number = prepared.catalog_version = 0;
    return {};
}

PreparedPtr QueryCache::find_unnamed(std::string_view sql, std::span<const Oid> types) {
    if (sql.size() > kMaxTextBytes || !session_.settings().hot().caches_queries) return nullptr;
    const auto found = entries_.find(unnamed_key(sql, types));
    if (found == entries_.end()) return nullptr;
    recency_.splice(recency_.begin(), recency_, found->second);
    const Entry& entry = *recency_.front();
    if (!is_current(entry) || planner_.is_stale(*entry.prepared)) return nullptr;
    NodeCounters::count(session_.parts().counters.reused_queries);
    return entry.prepared;
}

Result<PreparedPtr> QueryCache::prepare_unnamed(const RawStatement& raw, std::string_view sql,
                                                std::span<const Oid> types) {
    LiteralParameters none;
    PreparedPtr prepared =
        TRY(planner_.prepare(raw, sql, {types.begin(), types.end()}, true, &none));
    if (!prepared->is_reusable || sql.size() > kMaxTextBytes ||
        session_.settings().hot().strings_have_escapes || may_have_backslash_quote(sql))
        return prepared;
    const std::shared_ptr<Entry> entry = touch(unnamed_key(sql, types));
    if (std::exchange(entry->was_seen, true)) keep(*entry, prepared);
    return prepared;
}

}  // namespace aerolith

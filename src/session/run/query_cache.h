#pragma once

#include <list>
#include <unordered_map>

#include "portal/portal.h"

namespace aerolith {

class SessionContext;
class StatementPlanner;

/// Lets the unprepared queries of a session reuse the parsing, binding and planning of earlier ones with the same
/// pattern, that is, the same tokens apart from literal values. The literals that have differed between executions
/// become parameters, and the others stay constants. The least recently used pattern is evicted. Not thread-safe.
/// docs/guides/planner.md describes the rules.
class QueryCache {
    struct Entry;

  public:
    /// The result of look_up() for one statement text. Points into that text.
    struct Lookup {
        QueryPattern pattern;
        std::shared_ptr<Entry> entry;
        /// An earlier statement that differs only in its literals and whose plan fits this one, and the text that it
        /// was parsed from. Null if the new text has to be parsed.
        const RawStatement* raw = nullptr;
        std::string_view raw_text;
    };

    QueryCache(SessionContext& session, StatementPlanner& planner)
        : session_(session), planner_(planner) {}

    /// Looks for a cached query that differs from `statement` only in its literals. Returns nullopt unless `statement`
    /// is a single query that may be cached.
    std::optional<Lookup> look_up(std::string_view statement, Parser& parser);
    /// Sets the statement and the parameters of `portal`. `sql` is the whole query string, which
    /// includes the text of `lookup`. `raw` was parsed from `sql`, or is `lookup.raw`. Fails as
    /// StatementPlanner::prepare() does. REQUIRES: the catalog is loaded.
    Status fill_portal(Lookup& lookup, const RawStatement& raw, std::string_view sql,
                       Portal& portal);

    /// Returns the unnamed statement of an earlier Parse message with the same text and parameter
    /// types if it is still valid, and otherwise null. REQUIRES: the catalog is loaded.
    PreparedPtr find_unnamed(std::string_view sql, std::span<const Oid> types);
    /// Prepares an unnamed statement, and keeps it for find_unnamed() if it may be reused.
    Result<PreparedPtr> prepare_unnamed(const RawStatement& raw, std::string_view sql,
                                        std::span<const Oid> types);
    void clear();

    /// Longer query strings are not cached.
    static constexpr std::size_t kMaxTextBytes = 16384;

  private:
    using Recency = std::list<std::shared_ptr<Entry>>;

    /// Returns the entry of the key, which becomes the most recently used. Adds it if it is new.
    std::shared_ptr<Entry> touch(const std::string& key);
    /// Returns whether the entry's plan is still usable: the planner settings are unchanged and no table has grown
    /// much.
    bool is_current(const Entry& entry);
    void keep(Entry& entry, const PreparedPtr& prepared);
    /// Returns null if the statement cannot be bound with parameters for the varying literals.
    PreparedPtr prepare_with_parameters(Lookup& lookup, const RawStatement& raw,
                                        std::string_view sql);
    Result<std::vector<Value>> parameter_values(const Lookup& lookup);

    SessionContext& session_;
    StatementPlanner& planner_;
    Recency recency_;  // the most recently used first
    std::unordered_map<std::string_view, Recency::iterator> entries_;
};

}  // namespace aerolith

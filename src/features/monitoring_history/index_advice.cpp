#include "features/monitoring_history/index_advice.h"

#include <cmath>

#include "ddl/extensions/extension.h"
#include "features/support/definitions.h"
#include "features/support/index_size.h"
#include "functions/text/text_functions.h"
#include "planner/advice/index_requests.h"
#include "planner/hints/plan_hints.h"
#include "session/session_function.h"
#include "storage/encoding/fields.h"
#include "types/array/array.h"

namespace aerolith::history {
namespace {

/// The time for adding or removing an index entry, and the smallest gain that is worth a row of advice.
constexpr double kMillisPerEntry = 0.003, kMinSavedMillis = 1;
constexpr std::string_view kMethodNames[] = {"btree", "gin", "gist"};

/// The keys of an index or a request, in a form in which they can be compared.
struct KeyList {
    std::string_view method;
    std::vector<std::string> keys = {};
    std::size_t unordered = 0;  // the leading keys that may have any order
    std::vector<RequestedKey::Order> orders = {};  // of the strings of each key

    /// Returns whether an index with these keys has everything that `wanted` needs.
    bool serves(const KeyList& wanted) const {
        const auto split = static_cast<std::ptrdiff_t>(wanted.unordered);
        const auto has_order = [](RequestedKey::Order needed, RequestedKey::Order own) {
            using enum RequestedKey::Order;
            return needed == kAny || (needed == kBytes) == (own == kBytes);
        };
        return method == wanted.method && keys.size() >= wanted.keys.size() &&
               std::equal(wanted.orders.begin() + split, wanted.orders.end(),
                          orders.begin() + split, has_order) &&
               std::is_permutation(wanted.keys.begin(), wanted.keys.begin() + split,
                                   keys.begin()) &&
               std::equal(wanted.keys.begin() + split, wanted.keys.end(), keys.begin() + split);
    }
};

/// Removes what the deparser adds to an expression.
std::string comparable_key(std::string sql) {
    for (std::size_t at; (at = sql.find("::text")) != sql.npos;)
        sql.erase(at, std::string_view("::text").size());
    std::erase_if(sql, [](char c) { return c == '(' || c == ')' || c == ' ' || c == '"'; });
    return sql;
}

Result<KeyList> keys_of(const RelationDescriptor& table, const IndexDescriptor& index,
                        SessionContext& session) {
    KeyList list{index.method == "hash"     ? kMethodNames[0]
                 : index.method == "spgist" ? kMethodNames[2]
                                            : std::string_view(index.method)};
    for (const IndexColumn& column : index.columns) {
        list.keys.push_back(comparable_key(TRY(index_column_text(session, table, column, true))));
        list.orders.push_back(column.sort_collation.empty() ? RequestedKey::Order::kBytes
                                                            : RequestedKey::Order::kCollated);
    }
    return list;
}

struct Proposal {
    RelationPtr table;
    IndexRequest request;
    double saved_ms = 0, calls = 0;
    std::set<std::uint64_t> statements = {};

    std::vector<RequestedKey> keys() const {
        std::vector<RequestedKey> all = request.equal;
        all.insert(all.end(), request.ordered.begin(), request.ordered.end());
        return all;
    }
    std::string sql_of(const RequestedKey& key) const {
        return key.sql(table->column(key.column).name);
    }
    KeyList key_list() const {
        KeyList list{
            kMethodNames[static_cast<std::size_t>(request.method)], {}, request.equal.size()};
        for (const RequestedKey& key : keys()) {
            list.keys.push_back(comparable_key(sql_of(key)));
            list.orders.push_back(key.order);
        }
        return list;
    }
    void absorb(Proposal& other) {
        saved_ms += other.saved_ms;
        if (!std::ranges::includes(statements, other.statements)) calls += other.calls;
        statements.merge(other.statements);
    }
};

/// Returns nullopt if the table has changed so that the request is invalid. That of a partition is for its root.
std::optional<Proposal> proposal_of(IndexRequest request, const Catalog& catalog) {
    const RelationPtr scanned = catalog.relation(request.table);
    if (!scanned || !scanned->has_rows() || request.method > IndexRequest::Method::kGist ||
        request.equal.size() + request.ordered.size() == 0 ||
        !(request.saved_share > 0 && request.saved_share <= 1))
        return std::nullopt;
    RelationPtr table = scanned;
    while (table->partition_bound) table = catalog.relation(table->parents.front());
    for (auto* keys : {&request.equal, &request.ordered}) {
        for (RequestedKey& key : *keys) {
            const auto column =
                std::ranges::find(scanned->columns, key.column, &ColumnDescriptor::number);
            if (column == scanned->columns.end() || column->dropped ||
                key.sql(column->name).empty())
                return std::nullopt;
            // An index sorts by the column's collation, which for most columns is the order of the bytes.
            const bool sorts_bytes = column->collation.empty()
                                         ? !catalog.default_collation()
                                         : column->collation == "C" || column->collation == "POSIX";
            if (sorts_bytes && key.order == RequestedKey::Order::kCollated) return std::nullopt;
            if (sorts_bytes) key.order = RequestedKey::Order::kAny;
            key.column = table->find_column(column->name)->number;
        }
    }
    return Proposal{table, std::move(request)};
}

/// Puts first the keys that most of the work compares, so that one index serves several requests, and then the most
/// selective ones.
void order_equal_keys(std::vector<Proposal>& proposals, const Catalog& catalog) {
    std::map<std::pair<Oid, std::string>, double> weights;
    for (const Proposal& proposal : proposals)
        for (const RequestedKey& key : proposal.request.equal)
            weights[{proposal.table->oid, proposal.sql_of(key)}] += proposal.saved_ms;
    for (Proposal& proposal : proposals) {
        const TableStatisticsPtr statistics = catalog.statistics(proposal.table->oid);
        std::ranges::stable_sort(
            proposal.request.equal, std::greater(), [&](const RequestedKey& key) {
                const bool is_known = statistics && statistics->columns.contains(key.column);
                return std::pair(weights[{proposal.table->oid, proposal.sql_of(key)}],
                                 is_known ? statistics->columns.at(key.column).distinct : 0);
            });
    }
}

Value millis_value(double millis) {
    return Value::of<double>({type_oid::kFloat8}, std::round(millis * 10) / 10);
}

Value bounded_int8(double number) {
    return Value::int8(static_cast<std::int64_t>(std::clamp(number, 0.0, 1e18)));
}

class Advisor {
  public:
    explicit Advisor(SessionContext& session)
        : session_(session), catalog_(session.catalog_state().current()) {}

    void add_plan(const RecordedPlan& plan, bool is_visible) {
        std::vector<std::string> problems;
        for (const Hint& hint : parse_hints(plan.description.hints, problems).all)
            used_names_.insert(hint.names.begin(), hint.names.end());
        auto requests = decode_fields<std::vector<IndexRequest>>(plan.description.requests);
        if (!requests.ok()) return;
        for (IndexRequest& request : *requests) {
            std::optional<Proposal> proposal = proposal_of(std::move(request), *catalog_);
            if (!proposal || extension_of_member(proposal->table->oid, session_)) continue;
            requested_.emplace(proposal->table->oid, proposal->key_list());
            proposal->saved_ms = proposal->request.saved_share * plan.total.nanos / 1e6;
            proposal->calls = plan.total.calls;
            proposal->statements = {plan.key.fingerprint};
            if (is_visible && !plan.is_replaced) proposals_.push_back(std::move(*proposal));
        }
    }

    Status add_creations() {
        order_equal_keys(proposals_, *catalog_);
        std::ranges::stable_sort(proposals_, std::greater(), [](const Proposal& each) {
            return each.request.equal.size() + each.request.ordered.size();
        });
        std::multimap<Oid, std::pair<KeyList, Proposal*>> chosen;
        for (Proposal& proposal : proposals_) {
            TRY(session_.eval().check_interrupts());
            const KeyList wanted = proposal.key_list();
            if (TRY(find_serving(*proposal.table, wanted, nullptr))) continue;
            const auto [first, end] = chosen.equal_range(proposal.table->oid);
            const auto wider = std::find_if(
                first, end, [&](const auto& each) { return each.second.first.serves(wanted); });
            if (wider == end)
                chosen.insert({proposal.table->oid, {wanted, &proposal}});
            else
                wider->second.second->absorb(proposal);
        }
        for (const auto& [table, each] : chosen)
            if (each.second->saved_ms >= kMinSavedMillis && !is_tiny(table))
                add_creation(*each.second);
        return {};
    }

    Status add_drops() {
        constexpr std::string_view kIndexes = R"(
            SELECT i.relid, i.indexrelid, i.idx_scan, pg_catalog.pg_relation_size(i.indexrelid), t.n_tup_ins, t.n_tup_del, t.seq_scan, t.idx_scan
            FROM pg_catalog.pg_stat_user_indexes i JOIN pg_catalog.pg_stat_user_tables t ON t.relid OPERATOR(pg_catalog.=) i.relid)";
        for (const std::vector<Value>& row : TRY(query_rows(session_.eval(), kIndexes))) {
            const auto count = [&](std::size_t i) {
                return row[i].is_null() ? 0 : static_cast<double>(row[i].as<std::int64_t>());
            };
            const RelationPtr table = catalog_->relation(oid_at(row, 0));
            if (!table || table->temporary || table->partition_key ||
                extension_of_member(table->oid, session_))
                continue;
            const auto index =
                std::ranges::find(table->indexes, oid_at(row, 1), &IndexDescriptor::oid);
            if (index == table->indexes.end() || index->unique ||
                index->constraint != kInvalidOid || index->parent != kInvalidOid || !index->valid)
                continue;
            const bool is_unused =
                count(2) == 0 && count(6) + count(7) > 0 && !used_names_.contains(index->name);
            const std::string reason = TRY(reason_to_drop(*table, *index, is_unused));
            if (!reason.empty())
                add_row("drop", *table,
                        fmt::format("DROP INDEX CONCURRENTLY {}", qualified(*table, index->name)),
                        reason, (count(4) + count(5)) * kMillisPerEntry, count(3), 0, {});
        }
        return {};
    }

    PendingRows take_rows() {
        std::ranges::stable_sort(rows_, std::greater(),
                                 [](const std::vector<Value>& row) { return row[4].as<double>(); });
        return std::move(rows_);
    }

  private:
    /// Returns an index other than `except` that has all rows and serves `wanted`, or null.
    Result<const IndexDescriptor*> find_serving(const RelationDescriptor& table,
                                                const KeyList& wanted,
                                                const IndexDescriptor* except) {
        for (const IndexDescriptor& index : table.indexes) {
            // A hash-sharded table can be searched only by its whole hash key.
            if (&index == except || !index.valid || index.predicate ||
                (index.primary && table.sharding.is_hashed() &&
                 wanted.unordered < table.hashed_columns().size()))
                continue;
            if (except && !has_same_forms(index, *except)) continue;
            if (TRY(keys_of(table, index, session_)).serves(wanted)) return &index;
        }
        return static_cast<const IndexDescriptor*>(nullptr);
    }

    bool is_tiny(Oid table) const {
        constexpr double kMinRows = 100;
        const TableStatisticsPtr statistics = catalog_->statistics(table);
        return statistics && !catalog_->relation(table)->partition_key &&
               statistics->rows < kMinRows;
    }

    /// Of two equal indexes, only the newer one is redundant.
    static bool has_same_forms(const IndexDescriptor& wider, const IndexDescriptor& index) {
        return index.included.empty() && !index.predicate && wider.method == "btree" &&
               (wider.columns.size() > index.columns.size() || wider.unique ||
                !wider.included.empty() || wider.oid < index.oid) &&
               std::ranges::mismatch(
                   index.columns, wider.columns, [](const IndexColumn& a, const IndexColumn& b) {
                       return a.number > 0 && a.form == b.form && a.descending == b.descending &&
                              a.nulls_first == b.nulls_first &&
                              a.sort_collation == b.sort_collation;
                   }).in1 == index.columns.end();
    }

    /// Returns an empty string if the index should stay.
    Result<std::string> reason_to_drop(const RelationDescriptor& table,
                                       const IndexDescriptor& index, bool is_unused) {
        const KeyList keys = TRY(keys_of(table, index, session_));
        if (const IndexDescriptor* wider = TRY(find_serving(table, keys, &index)))
            return fmt::format("Index {} begins with the same columns.", quoted_name(wider->name));
        const auto [first, end] = requested_.equal_range(table.oid);
        // A delete from the referenced table would scan the whole table, however rarely that happens.
        const bool serves_foreign_key =
            std::ranges::any_of(table.constraints, [&](const ConstraintDescriptor& constraint) {
                return constraint.kind == 'f' &&
                       std::ranges::count(constraint.columns, index.columns[0].number) > 0;
            });
        if (!is_unused || serves_foreign_key ||
            std::any_of(first, end, [&](const auto& each) { return keys.serves(each.second); }))
            return std::string();
        return std::string(
            "No recorded plan uses the index, and it has not been scanned since the statistics "
            "were reset.");
    }

    std::string qualified(const RelationDescriptor& table, std::string_view name) const {
        return quoted_name(catalog_->schema(table.schema)->name) + "." + quoted_name(name);
    }

    void add_creation(const Proposal& proposal) {
        const RelationDescriptor& table = *proposal.table;
        std::vector<std::string> keys;
        std::vector<std::int16_t> columns;
        for (const RequestedKey& key : proposal.keys()) {
            std::string& text = keys.emplace_back(proposal.sql_of(key));
            if (key.order == RequestedKey::Order::kBytes) text += " text_pattern_ops";
            if (key.descending) text += " DESC";
            if (key.reverses_nulls) text += key.descending ? " NULLS LAST" : " NULLS FIRST";
            columns.push_back(key.steps.empty() ? key.column : std::int16_t{0});
        }
        const std::string command = fmt::format(
            "CREATE INDEX {}ON {} USING {} ({})", table.partition_key ? "" : "CONCURRENTLY ",
            qualified(table, table.name), proposal.key_list().method, fmt::join(keys, ", "));
        add_row("create", table, command,
                fmt::format("It would shorten {} of the recorded statements.",
                            proposal.statements.size()),
                proposal.saved_ms, estimated_index_bytes(table, columns, session_), proposal.calls,
                proposal.statements);
    }

    void add_row(std::string_view action, const RelationDescriptor& table, std::string_view command,
                 std::string_view reason, double saved_ms, double bytes, double calls,
                 const std::set<std::uint64_t>& statements) {
        ArrayBuilder ids(type_oid::kInt8);
        for (const std::uint64_t id : statements)
            ids.add_value(Value::int8(static_cast<std::int64_t>(id)));
        rows_.push_back({Value::text(action), oid_value(table.oid, type_oid::kRegclass),
                         Value::text(command), Value::text(reason), millis_value(saved_ms),
                         bounded_int8(bytes), bounded_int8(calls),
                         ids.to_value({type_info(type_oid::kInt8).array})});
    }

    SessionContext& session_;
    const CatalogPtr catalog_;
    std::vector<Proposal> proposals_;
    std::multimap<Oid, KeyList> requested_;  // by any plan, also before the index existed
    std::set<std::string> used_names_;       // of the indexes in any plan
    PendingRows rows_;
};

}  // namespace

Result<PendingRows> index_advice(const std::vector<RecordedPlan>& plans,
                                 const std::function<bool(const RecordedPlan&)>& is_visible,
                                 SessionContext& session) {
    Advisor advisor(session);
    for (const RecordedPlan& plan : plans) {
        TRY(session.eval().check_interrupts());
        advisor.add_plan(plan, is_visible(plan));
    }
    TRY(advisor.add_creations());
    TRY(advisor.add_drops());
    return advisor.take_rows();
}

}  // namespace aerolith::history

#include "catalog/index_methods.h"
#include "ddl/access/authorize.h"
#include "ddl/indexes/inverted_build.h"
#include "executor/inverted/posting_keys.h"
#include "session/session_function.h"

namespace aerolith {
namespace {

Result<std::size_t> posting_bytes(const IndexDescriptor& index, PostingKind kind,
                                  StatementContext& session) {
    Transaction& transaction = session.transaction();
    const auto tail = TRY(transaction.scan(
        transaction.advance_command(), KeySpan::of_prefix(posting_prefix(index.storage, kind))));
    std::size_t bytes = 0;
    KeyValueBatch batch;
    do {
        TRY(session.eval().check_interrupts());
        TRY(tail->next(batch, kVectorSize));
        for (std::size_t i = 0; i < batch.size(); ++i)
            bytes += batch.key(i).size() + batch.value(i).size();
    } while (!batch.empty());
    return bytes;
}

/// Compacts the index as VACUUM does if it has a tail or a pending list. Returns their size in 8 kB pages.
Result<Value> clean_pending_list(StatementContext& session, const std::vector<Value>& arguments) {
    constexpr std::size_t kPageBytes = 8192;
    const Oid oid = oid_at(arguments, 0);
    const Catalog::IndexLocation place = session.catalog().index(oid);
    if (!place.index)
        return error(SqlState::kWrongObjectType, "\"{}\" is not an index",
                     session.eval().relation_name(oid));
    const bool is_inverted = kind_of(*place.index).has_postings;
    if ((!is_inverted && place.index->method != "gin") || place.table->partition_key)
        return error(SqlState::kWrongObjectType, "\"{}\" is not a GIN index", place.index->name);
    TRY(require_owner(place, session));
    if (!is_inverted) return Value::int8(0);
    const std::size_t bytes = TRY(posting_bytes(*place.index, PostingKind::kTail, session)) +
                              TRY(posting_bytes(*place.index, PostingKind::kPending, session));
    if (bytes > 0) TRY(compact_inverted(place.table->oid, oid, WaitPolicy::kBlock, session));
    return Value::int8(static_cast<std::int64_t>((bytes + kPageBytes - 1) / kPageBytes));
}

constexpr FunctionSpec kInvertedIndexCalls[] = {
    in_turn(function(3789, "gin_clean_pending_list(regclass) -> bigint",
                     strict_session_kernel<clean_pending_list>,
                     "Rebuilds a GIN index if rows have changed.")),
};

}  // namespace

std::span<const FunctionSpec> inverted_index_calls() {
    return kInvertedIndexCalls;
}

}  // namespace aerolith

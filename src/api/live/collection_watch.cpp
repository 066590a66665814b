#include "api/live/collection_watch.h"

#include "api/collections/operations.h"
#include "api/core/json.h"

namespace aerolith::api::live {
namespace {

// An array whose elements are separated by tabs. The text of jsonb has no tabs, so it is split without being parsed.
constexpr SqlText kWatchedDocument =
    "pg_catalog.format('[%s,\t%s,\t%s]', coalesce(t.version::bigint, 0), "
    "coalesce(pg_catalog.to_jsonb(t.id::text), '\"\"'), coalesce(t.doc::jsonb, 'null'))";

DocumentChange split_watched_document(std::string_view row) {
    const std::size_t first = row.find('\t'), second = row.find('\t', first + 1);
    const auto between = [&](std::size_t before, std::size_t after) {
        return row.substr(before + 1, after - before - 2);
    };
    return {between(0, first), between(first, second), between(second, row.size())};
}

}  // namespace

Result<std::unique_ptr<Watch>> CollectionWatch::open(Gateway& gateway,
                                                     const IdentityPtr& identity) const {
    const collections::CollectionName name = TRY(collections::resolve_name(gateway, collection));
    WatchRequest request{name.schema, name.table, Sql(kWatchedDocument), {}, resume};
    if (!filter.empty()) {
        TRY(check_json_expansion(filter));
        // Otherwise an invalid filter would be reported only at the first change.
        const SessionLease session = TRY(gateway.open_session(*identity));
        TRY(session->execute(
            Sql("SELECT aerolith.document_matches('{}', ").parameter(filter).add(")")));
        request.condition.add(
            "aerolith.document_matches(t.doc || pg_catalog.jsonb_build_object('_id', t.id), ");
        request.condition.parameter(filter).add(")");
    }
    return Watch::open(gateway, identity, request);
}

std::optional<DocumentChange> DocumentChange::of(const WatchEvent& event) {
    if (event.row.empty()) return std::nullopt;
    DocumentChange change = split_watched_document(event.row);
    if (!event.old_row.empty()) change.old_id = split_watched_document(event.old_row).id;
    if (change.old_id == change.id) change.old_id = {};
    return change;
}

}  // namespace aerolith::api::live

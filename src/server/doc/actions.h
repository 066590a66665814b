#pragma once

#include "server/doc/api_client.h"
#include "server/doc/field_cipher.h"

namespace aerolith::doc {

/// The state of one `aerolith doc` command.
struct Invocation {
    const DocOptions& options;
    ApiClient client;
    FieldCipher cipher;
};

// Each of these functions implements the subcommand of its name. run_rekey() also implements `share`.
Status run_create(Invocation& call);
Status run_list(Invocation& call);
Status run_put(Invocation& call);
Status run_get(Invocation& call);
Status run_delete(Invocation& call);
Status run_query(Invocation& call);
Status run_aggregate(Invocation& call);
Status run_watch(Invocation& call);
Status run_import(Invocation& call);
Status run_export(Invocation& call);
Status run_rekey(Invocation& call);
Status run_keygen(Invocation& call);
Status run_public_key(Invocation& call);

/// Parses text that must be a JSON object. `label` names the text in errors.
Result<Json> parse_object(std::string_view text, std::string_view label);
/// Returns the request body for the query options, with the given limit.
Result<Json> query_body(const DocOptions& options, std::int64_t limit);
/// Calls `each` with the entries of each page of the query, up to --limit. Every entry has the member "document".
Status for_each_page(Invocation& call, const std::function<Status(std::vector<Json>&)>& each);
/// Returns the total for a progress bar over the query's documents, or 0 if it is unknown or not needed.
std::uint64_t expected_documents(Invocation& call);

}  // namespace aerolith::doc

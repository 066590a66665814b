#include "api/collections/operations.h"
#include "server/doc/actions.h"
#include "server/doc/output.h"

namespace aerolith::doc {

namespace {

bool failed_with(const Result<Json>& response, SqlState state) {
    return !response.ok() && code_of(response.error().diagnostic()) == sqlstate_code(state);
}

/// Reseals one entry of a page without overwriting a concurrent change. Returns whether it has changed the document.
Result<bool> reseal_entry(Invocation& call, Json& entry) {
    const std::string id = member_text(entry, "id");
    const std::string path = collection_path(call.options, "documents/" + url_encoded(id));
    Json& document = *mutable_member(entry, "document");
    for (std::string etag = member_text(entry, "etag");; etag = call.client.etag()) {
        if (!TRY(call.cipher.reseal(document, id))) return false;
        Result<Json> written = call.client.send(
            {"PUT", path, api::json_text(document), {fmt::format("If-Match: \"{}\"", etag)}});
        if (written.ok()) return true;
        if (!failed_with(written, api::collections::kPreconditionFailed))
            return written.take_error();
        Result<Json> current = call.client.send({"GET", path});
        if (failed_with(current, api::collections::kDocumentNotFound)) return false;
        document = TRY(std::move(current));
        if (call.client.etag() == etag)
            return error(SqlState::kInsufficientPrivilege,
                         "a policy or trigger prevents the update of document \"{}\"", id);
    }
}

}  // namespace

Status run_rekey(Invocation& call) {
    std::uint64_t resealed = 0, skipped = 0;
    {
        ProgressBar progress(call.options.progress, expected_documents(call));
        TRY(for_each_page(call, [&](std::vector<Json>& entries) -> Status {
            for (Json& entry : entries) {
                const bool is_changed = TRY(reseal_entry(call, entry));
                ++(is_changed ? resealed : skipped);
                progress.advance();
            }
            return {};
        }));
    }
    Json counts = Json::object();
    counts.members.emplace_back("resealed", Json::number(std::to_string(resealed)));
    counts.members.emplace_back("skipped", Json::number(std::to_string(skipped)));
    return print_objects({counts}, call.options.format);
}

Status run_keygen(Invocation& call) {
    const FieldKeyPair pair = TRY(create_key_file(call.options.file));
    return print_line(public_key_text(pair.public_key));
}

Status run_public_key(Invocation& call) {
    const FieldKeyPair pair = TRY(read_key_file(call.options.file));
    return print_line(public_key_text(pair.public_key));
}

}  // namespace aerolith::doc
